// Commands: scripts keep starting `quorate produce --dlq`, `consume`, `process`
// and `dlq replay`, and stop some of them with a signal. Each is a new client,
// which has to find out which brokers it can believe.

#include "tests/faults/checkers/commands.h"

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <functional>
#include <iterator>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/time/time.h"
#include "broker/client/admin.h"
#include "broker/client/consumed_record.h"
#include "broker/dlq/sqlite.h"
#include "broker/processor/processor.h"
#include "coord/base/seeded_random.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/json.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/json_lines.h"
#include "tests/faults/checkers/verdict.h"
#include "tests/faults/workloads/all.h"
#include "tests/faults/workloads/broker_clients.h"
#include "tests/faults/workloads/client_breakage.h"
#include "tests/faults/workloads/clients.h"
#include "tests/faults/workloads/command_runner.h"
#include "tests/faults/workloads/workload.h"

namespace quorate::faults {
namespace {

constexpr int64_t kFewLines = 3;
constexpr int64_t kManyLines = 510;  // more than one page of a replay
// More of them would make the readers slow on a busy machine.
constexpr int kLargeInputs = 2;
constexpr int kLastReplays = 4;

// Returns 0, which is no line, if the text is not a number.
int64_t LineNumberOf(const std::string& text) {
  int64_t line = 0;
  return absl::SimpleAtoi(text, &line) ? line : 0;
}

LineSet ValuesOf(const std::vector<Json>& records) {
  LineSet lines;
  for (const Json& record : records) {
    lines.insert(LineNumberOf(record["value"].get<std::string>()));
  }
  return lines;
}

// Takes from the summary of `produce` what it says about each line.
void ReadSummary(const Json& summary, CommandRun& run) {
  if (run.input.empty()) return;
  run.acknowledged = summary["acknowledged"].get<int64_t>();
  const auto name = [&run](int64_t first, int64_t last) {
    for (int64_t i = first; i <= last; ++i) {
      run.named_as_failed.insert(*run.input.begin() + i - 1);
    }
  };
  if (const Json* ranges = summary.find("failed_lines")) {
    for (const Json& range : *ranges) {
      name(range["first"].get<int64_t>(), range["last"].get<int64_t>());
    }
  }
  if (summary["interrupted"].get<bool>()) {
    name(summary["lines"].get<int64_t>() + 1, std::ssize(run.input));
  }
}

// The lines that `quorate process` has stored.
absl::StatusOr<LineSet> ReadRows(const std::string& path,
                                 const std::string& group) {
  ASSIGN_OR_RETURN(
      const auto processor,
      broker::IdempotentProcessor::Open(
          {.path = path,
           .create = "CREATE TABLE IF NOT EXISTS messages (value BLOB)",
           .group = group},
          [](const broker::ConsumedRecord&, broker::Sqlite&) {
            return absl::OkStatus();
          }));
  ASSIGN_OR_RETURN(auto rows,
                   processor->db().Prepare("SELECT value FROM messages"));
  LineSet lines;
  while (true) {
    ASSIGN_OR_RETURN(const bool has_row, rows.Step());
    if (!has_row) return lines;
    lines.insert(LineNumberOf(rows.Text(0)));
  }
}

// From 20 ms to 2.5 s, so that signals hit both quick and waiting commands.
absl::Duration SignalDelay(SeededRandom& random) {
  return absl::Milliseconds(random.Between(20, 40) << random.Below(7));
}

std::optional<absl::Duration> SometimesASignal(SeededRandom& random) {
  if (random.Below(4) != 0) return std::nullopt;
  return SignalDelay(random);
}

class Commands final : public Workload {
 public:
  explicit Commands(Setting given)
      : Workload(std::move(given)),
        runner_(setting().quorate, setting().directory,
                setting().site.ClientTls()) {}

  absl::Status Prepare() override {
    RETURN_IF_ERROR(MakeTopic(setting().site, setting().name));
    SeededRandom random(setting().seed);
    return Produce(random);  // This creates the spool.
  }

  void Start() override {
    AddScript(1, &Commands::Produce);
    AddScript(1, &Commands::Produce);
    AddScript(1, &Commands::ProduceAndGiveUp);
    AddScript(0.5, &Commands::ProduceUntilStopped);
    AddScript(1, &Commands::Consume);
    AddScript(0.5, &Commands::ConsumeInGroup);
    AddScript(0.5, &Commands::Process);
    AddScript(0.5, &Commands::Replay);
    AddScript(0.3, &Commands::ShowController);
  }
  void Stop() override { clients_.Stop(); }

  absl::Status Finish() override {
    RETURN_IF_ERROR(script_error_);
    SeededRandom random(setting().seed);
    for (int i = 0; i < kLastReplays && !is_complete_; ++i) {
      RETURN_IF_ERROR(RunReplay(random, std::nullopt));
      is_complete_ = history_.operations.back().exit_code == 0;
    }
    absl::Status status =
        is_complete_
            ? ReadWhatIsLeft(random)
            : absl::UnavailableError(history_.operations.back().last_error);
    is_complete_ = status.ok();
    return status;
  }

  Verdict Check(const Circumstances& circumstances) override {
    history_.faults = circumstances.faults;
    if (is_complete_) return CheckCommands(history_);
    return Undecided("the last reads are missing");
  }

  void Clear() override {
    DropTopic(setting().site, setting().name);
    const auto admin =
        broker::Admin::Create(BrokerOptions(setting().site), 5'000);
    for (int i = 1; admin.ok() && i <= last_group_; ++i) {
      (*admin)->DeleteGroup(GroupName(i)).IgnoreError();
    }
  }
  std::string History() const override { return ToJson(history_); }

 private:
  using Script = absl::Status (Commands::*)(SeededRandom&);

  void AddScript(double runs_per_second, Script script) {
    const auto random = std::make_shared<SeededRandom>(seeds_.Next());
    clients_.Add(runs_per_second, [this, script, random] {
      const absl::Status status = std::invoke(script, this, *random);
      const std::lock_guard<std::mutex> lock(mutex_);
      script_error_.Update(status);
    });
  }

  std::string Spool() const { return setting().directory + "/spool"; }
  std::string GroupName(int number) const {
    return absl::StrCat(setting().name, "-", number);
  }
  static std::string ServiceTimeout() {
    return absl::FormatDuration(absl::Microseconds(kServiceLimit));
  }

  // Names the brokers, or lets the command look them up in the ensemble.
  std::string Destination(SeededRandom& random) const {
    const Site& site = setting().site;
    return random.Below(2) == 0
               ? "--brokers=" + absl::StrJoin(site.BrokerEndpoints(), ",")
               : "--endpoints=" + absl::StrJoin(site.MemberEndpoints(), ",");
  }

  void Record(CommandRun run) {
    tally_.Add(run.started, run.ended,
               run.exit_code == 0 ? Outcome::kOk : Outcome::kUnknown);
    const std::lock_guard<std::mutex> lock(mutex_);
    history_.operations.push_back(std::move(run));
  }

  absl::Status Produce(SeededRandom& random) {
    return RunProducer(random, kFewLines, ServiceTimeout(), std::nullopt);
  }

  // Fills the spool during an outage.
  absl::Status ProduceAndGiveUp(SeededRandom& random) {
    const bool is_large = is_outage_ && large_inputs_++ < kLargeInputs;
    return RunProducer(random, is_large ? kManyLines : kFewLines, "1s",
                       std::nullopt);
  }

  absl::Status ProduceUntilStopped(SeededRandom& random) {
    return RunProducer(random, kFewLines, "30s", SignalDelay(random));
  }

  absl::Status RunProducer(SeededRandom& random, int64_t lines,
                           const std::string& timeout,
                           std::optional<absl::Duration> stop_after) {
    CommandPlan plan = {
        .kind = CommandKind::kProduce,
        .arguments = {"produce", setting().name, "--dlq", Spool(),
                      "--delivery-timeout", timeout, Destination(random),
                      absl::StrCat("--partition=", random.Below(kPartitions))},
        .stop_after = stop_after};
    const int64_t first = next_line_.fetch_add(lines);
    for (int64_t i = 0; i < lines; ++i) plan.input.insert(first + i);
    ASSIGN_OR_RETURN(CommandResult result, runner_.Run(plan));
    result.run.expects_service = timeout == ServiceTimeout();
    if (!stop_after) is_outage_ = result.run.exit_code != 0;
    if (!result.printed.empty()) ReadSummary(result.printed.back(), result.run);
    Record(std::move(result.run));
    return absl::OkStatus();
  }

  // Runs a command that reads the whole topic.
  absl::StatusOr<CommandResult> RunReader(
      SeededRandom& random, std::vector<std::string> arguments,
      std::optional<absl::Duration> stop_after) {
    arguments.insert(arguments.end(),
                     {setting().name, "--until-end", "--timeout",
                      ServiceTimeout(), Destination(random)});
    ASSIGN_OR_RETURN(CommandResult result,
                     runner_.Run({.arguments = std::move(arguments),
                                  .stop_after = stop_after}));
    result.run.expects_service = !stop_after;
    return result;
  }

  absl::Status RunConsumer(SeededRandom& random,
                           std::vector<std::string> arguments,
                           std::optional<absl::Duration> stop_after) {
    if (setting().broken == ClientBreakage::kShortReads) {
      arguments.emplace_back("--max=10");
    }
    ASSIGN_OR_RETURN(CommandResult result,
                     RunReader(random, std::move(arguments), stop_after));
    result.run.output = ValuesOf(result.printed);
    Record(std::move(result.run));
    return absl::OkStatus();
  }

  absl::Status Consume(SeededRandom& random) {
    return RunConsumer(random, {"consume"}, SometimesASignal(random));
  }

  // A new group has no other member and no offsets, so it must read all lines.
  absl::Status ConsumeInGroup(SeededRandom& random) {
    return RunConsumer(random, {"consume", "--group", GroupName(++last_group_)},
                       SometimesASignal(random));
  }

  absl::Status Process(SeededRandom& random) {
    const std::string group = GroupName(++last_group_);
    const std::string database = absl::StrCat(setting().directory, "/", group);
    ASSIGN_OR_RETURN(
        CommandResult result,
        RunReader(random, {"process", "--group", group, "--db", database},
                  SometimesASignal(random)));
    ASSIGN_OR_RETURN(result.run.output, ReadRows(database, group));
    Record(std::move(result.run));
    return absl::OkStatus();
  }

  absl::Status Replay(SeededRandom& random) {
    if (random.Below(2) == 0) return RunReplay(random, std::nullopt);
    return RunReplay(random, SignalDelay(random));
  }

  absl::Status RunReplay(SeededRandom& random,
                         std::optional<absl::Duration> stop_after) {
    ASSIGN_OR_RETURN(
        CommandResult result,
        runner_.Run({.kind = CommandKind::kReplay,
                     .arguments = {"dlq", "replay", "--spool", Spool(),
                                   "--delivery-timeout", ServiceTimeout(),
                                   Destination(random)},
                     .stop_after = stop_after}));
    result.run.expects_service = !stop_after;
    ASSIGN_OR_RETURN(result.run.still_waiting, ListSpool(/*all=*/false));
    Record(std::move(result.run));
    return absl::OkStatus();
  }

  absl::StatusOr<LineSet> ListSpool(bool all) {
    CommandPlan plan = {.arguments = {"dlq", "list", "--spool", Spool()}};
    if (all) plan.arguments.emplace_back("--all");
    ASSIGN_OR_RETURN(const CommandResult result, runner_.Run(plan));
    if (result.run.exit_code == 0) return ValuesOf(result.printed);
    return absl::InternalError(
        absl::StrCat("cannot list the spool: ", result.run.last_error));
  }

  absl::Status ShowController(SeededRandom& random) {
    ASSIGN_OR_RETURN(
        CommandResult result,
        runner_.Run({.kind = CommandKind::kShowController,
                     .arguments = {"controller", "show", "--timeout", "2s",
                                   Destination(random)}}));
    for (const Json& broker : result.printed) {
      if (const Json* epoch = broker.find("controller_epoch")) {
        result.run.controller_epoch =
            std::max(result.run.controller_epoch, epoch->get<int64_t>());
      }
    }
    Record(std::move(result.run));
    return absl::OkStatus();
  }

  absl::Status ReadWhatIsLeft(SeededRandom& random) {
    RETURN_IF_ERROR(RunConsumer(random, {"consume"}, std::nullopt));
    ASSIGN_OR_RETURN(history_.spooled, ListSpool(/*all=*/true));
    return ReadTopic(setting().site, setting().name,
                     [this](const broker::ConsumedRecord& record) {
                       history_.log.insert(LineNumberOf(record.record.value));
                     });
  }

  CommandRunner runner_;
  SeededRandom seeds_{setting().seed};
  std::atomic<int64_t> next_line_ = 1;
  std::atomic<int> last_group_ = 0;
  std::atomic<bool> is_outage_ = false;  // the last producer has failed
  int large_inputs_ = 0;                 // of one script
  bool is_complete_ = false;
  std::mutex mutex_;  // guards the next two while the scripts run
  CommandHistory history_;
  absl::Status script_error_;
  Clients clients_;
};

}  // namespace

std::unique_ptr<Workload> MakeCommands(Setting setting) {
  return std::make_unique<Commands>(std::move(setting));
}

}  // namespace quorate::faults
