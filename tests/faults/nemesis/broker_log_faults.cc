// Faults of the brokers' logs: damaged, shortened and removed files.

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <string>
#include <system_error>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "broker/image/cluster_image.h"
#include "coord/base/seeded_random.h"
#include "coord/base/status_macros.h"
#include "tests/faults/links/node.h"
#include "tests/faults/nemesis/fault.h"
#include "tests/faults/nemesis/schedule.h"
#include "tests/faults/nemesis/stage.h"
#include "tests/faults/preload/damage.h"
#include "tests/faults/site/site.h"

namespace quorate::faults {
namespace {

namespace fs = std::filesystem;

// With fewer, one replica alone may acknowledge a record.
constexpr size_t kMinBrokers = 3;

// Returns the names of all logs. Fails unless each broker sees all replicas in
// sync, so that only one copy of a record is lost at a time.
absl::StatusOr<std::vector<std::string>> LogsInSync(const Stage& stage) {
  const absl::Status too_much =
      absl::FailedPreconditionError("not all replicas are in sync");
  if (stage.site.Brokers().size() < kMinBrokers) {
    return absl::FailedPreconditionError("it needs three brokers");
  }
  if (stage.Brokers() != stage.site.Brokers()) return too_much;
  std::vector<std::string> logs;
  for (const Node node : stage.Brokers()) {
    const absl::StatusOr<broker::ClusterImage> image =
        stage.site.LookAtBroker(node);
    if (!image.ok()) return too_much;
    logs.clear();
    for (const auto& [name, topic] : image->topics) {
      for (size_t i = 0; i < topic.partitions.size(); ++i) {
        if (topic.partitions[i].isr.size() < kMinBrokers) return too_much;
        logs.push_back(absl::StrCat(name, "-", i));
      }
    }
  }
  if (logs.empty()) return absl::FailedPreconditionError("there is no topic");
  return logs;
}

// Each takes the path of a log's directory, and says what it did.
using Harm = absl::StatusOr<std::string> (*)(const std::string& log,
                                             SeededRandom& random);

absl::StatusOr<std::string> Damage(const std::string& log,
                                   SeededRandom& random) {
  return random.Below(3) == 0 ? CutShort(log, Part::kBrokerLog, random.Next())
                              : FlipBits(log, Part::kBrokerLog, random.Next());
}

absl::StatusOr<std::string> Remove(const std::string& log,
                                   SeededRandom& random) {
  const uint64_t which = random.Below(3);
  std::error_code ignored;
  if (which != 0) fs::remove(log + ".checkpoint", ignored);
  if (which == 1) return "removed the checkpoint";
  for (const auto& entry : fs::directory_iterator(log, ignored)) {
    fs::remove(entry.path(), ignored);
  }
  return which == 0 ? "removed the segments" : "removed all files";
}

// Harms one log of the broker, and each other one in half of all cases.
absl::StatusOr<std::string> HarmSome(const Stage& stage, Node node,
                                     const std::vector<std::string>& logs,
                                     Harm harm, SeededRandom& random) {
  const std::string data = stage.site.DataDirectoryOf(node) + "/data/";
  const std::string& first = logs[random.Below(logs.size())];
  const absl::StatusOr<std::string> what = harm(data + first, random);
  if (!what.ok()) return absl::FailedPreconditionError(what.status().message());
  int others = 0;
  for (const std::string& log : logs) {
    if (log == first || random.Below(2) == 0) continue;
    if (harm(data + log, random).ok()) ++others;
  }
  return absl::StrCat(NameOf(node), ", ", first, " and ", others,
                      " more logs: ", *what);
}

// The broker is back before its session ends, so it still counts as in sync.
absl::StatusOr<Begun> HarmKilled(Stage& stage, Harm harm,
                                 SeededRandom& random) {
  ASSIGN_OR_RETURN(const auto logs, LogsInSync(stage));
  const Node node = stage.MortalBroker(random);
  if (node == kClients) return absl::FailedPreconditionError("nobody runs");
  RETURN_IF_ERROR(stage.site.Kill(node));
  const auto what = HarmSome(stage, node, logs, harm, random);
  RETURN_IF_ERROR(stage.Start({node}));
  RETURN_IF_ERROR(what.status());
  return Begun{.what = *what};
}

absl::StatusOr<Begun> HarmRunning(Stage& stage, SeededRandom& random) {
  ASSIGN_OR_RETURN(const auto logs, LogsInSync(stage));
  const Node node = stage.MortalBroker(random);
  if (node == kClients) return absl::FailedPreconditionError("nobody runs");
  ASSIGN_OR_RETURN(const std::string what,
                   HarmSome(stage, node, logs, Damage, random));
  return Begun{.what = what,
               // A start finds what no read has found, before more is damaged.
               .end = [&stage, node] {
                 RETURN_IF_ERROR(stage.site.Stop(node, kStopTimeout));
                 return stage.Start({node});
               }};
}

absl::StatusOr<Begun> HarmLast(Stage& stage, SeededRandom& random) {
  ASSIGN_OR_RETURN(const auto logs, LogsInSync(stage));
  const std::vector<Node> nodes =
      Stage::Shuffled(stage.Mortals(stage.Brokers()), random);
  if (nodes.empty()) return absl::FailedPreconditionError("nobody runs");
  for (const Node node : nodes)
    RETURN_IF_ERROR(stage.site.Stop(node, kStopTimeout));
  const Harm harm = random.Below(2) == 0 ? Damage : Remove;
  const auto what = HarmSome(stage, nodes.back(), logs, harm, random);
  if (!what.ok()) {
    RETURN_IF_ERROR(stage.Start(nodes));
    return what.status();
  }
  return Begun{.what = *what,
               .end = [&stage, nodes] { return stage.Start(nodes); },
               .restarts_all_brokers = true};
}

FaultKind Of(const char* name, int64_t min_ms, int64_t max_ms) {
  return {.name = name,
          .lane = Lane::kProcesses,
          .min_ms = min_ms,
          .max_ms = max_ms};
}

}  // namespace

std::vector<Fault> BrokerLogFaults() {
  return {{Of("damage-logs", 1'000, 3'000),
           "bits flip, or a file is cut, in logs of a killed broker", true,
           [](Stage& stage, SeededRandom& random) {
             return HarmKilled(stage, Damage, random);
           }},
          {Of("remove-logs", 1'000, 3'000),
           "logs of a killed broker lose files", true,
           [](Stage& stage, SeededRandom& random) {
             return HarmKilled(stage, Remove, random);
           }},
          {Of("rot-logs", 2'000, 5'000), "logs of a running broker are damaged",
           true, HarmRunning},
          {Of("lose-last-logs", 500, 1'500),
           "all brokers stop in turn, and the last one loses logs", true,
           HarmLast}};
}

}  // namespace quorate::faults
