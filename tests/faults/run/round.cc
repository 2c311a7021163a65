#include "tests/faults/run/round.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <future>
#include <memory>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/commands.h"
#include "tests/faults/checkers/trouble.h"
#include "tests/faults/checkers/verdict.h"
#include "tests/faults/nemesis/nemesis.h"
#include "tests/faults/nemesis/schedule.h"
#include "tests/faults/nemesis/stage.h"
#include "tests/faults/report/facts.h"
#include "tests/faults/report/seconds.h"
#include "tests/faults/run/processor_probe.h"
#include "tests/faults/run/timing_rule.h"
#include "tests/faults/workloads/all.h"
#include "tests/faults/workloads/clock.h"
#include "tests/faults/workloads/outcome.h"
#include "tests/faults/workloads/tally.h"
#include "tests/faults/workloads/workload.h"
#include "tools/common/atomic_file.h"

namespace quorate::faults {
namespace {

// Without faults, at the beginning and at the end.
constexpr int64_t kQuietMs = 3'000;
// Newcomers have to prove themselves, one after the other.
constexpr absl::Duration kPatience = absl::Seconds(120);
constexpr size_t kMostExcerpt = 60;

// Many workloads at full rate would starve the test on two cores, so they slow
// down until together they do as much as four would.
double PaceOf(size_t workloads) {
  return workloads <= 6 ? 1 : 4 / static_cast<double>(workloads);
}

class Round {
 public:
  Round(const RoundPlan& plan, Stage& stage, const Nemesis::Tell& tell,
        const std::function<bool()>& should_stop)
      : plan_(plan),
        stage_(stage),
        tell_(tell),
        should_stop_(should_stop),
        nemesis_(stage, tell) {
    facts_.number = plan.number;
    facts_.seed = plan.seed;
    facts_.begin_ms = SinceBegan(Now());
    length_ms_ = absl::ToInt64Milliseconds(plan.length);
    schedule_ = MakeSchedule(plan.faults, plan.seed, kQuietMs, length_ms_,
                             !plan.named_faults.empty());
    for (ScheduledFault& fault : schedule_) {
      length_ms_ = std::max(length_ms_, fault.end_ms);
      // Later rounds may have used up what a fault needs, such as a founder.
      if (!IsFirst()) fault.is_required = false;
    }
  }

  RoundFacts Play() {
    const bool is_prepared = Prepare();
    if (is_prepared) {
      PlayFaults();
      Finish();
      Judge();
    }
    ApplyTimingRule(troubles_, probe_.Samples(), facts_);
    if (is_prepared) Conclude();
    facts_.end_ms = SinceBegan(Now());
    return std::move(facts_);
  }

 private:
  struct Named {
    std::string name;
    std::unique_ptr<Workload> workload;
  };

  bool IsFirst() const { return plan_.number == 1; }
  int64_t SinceBegan(Micros at) const { return (at - plan_.run_began) / 1'000; }

  // Notes the failure of a step that began at `from`, and has just ended.
  void AddTrouble(std::string what, const absl::Status& error, Micros from) {
    troubles_.push_back({std::move(what), BasisOf(error), from, Now()});
  }

  bool Prepare() {
    const double pace = PaceOf(plan_.workloads.size());
    for (const WorkloadKind& kind : plan_.workloads) {
      const std::string name = absl::StrCat(kind.name, "-", plan_.number);
      const std::string directory = absl::StrCat(plan_.directory, "/", name);
      std::error_code error;
      std::filesystem::create_directory(directory, error);
      all_.push_back({kind.name, kind.make({.site = stage_.site,
                                            .name = name,
                                            .directory = directory,
                                            .seed = plan_.seed,
                                            .length_ms = length_ms_,
                                            .broken = plan_.broken,
                                            .quorate = plan_.quorate,
                                            .pace = pace})});
      const Micros began = Now();
      const absl::Status ready = all_.back().workload->Prepare();
      if (!ready.ok()) {
        AddTrouble(
            absl::StrCat(kind.name, " could not begin: ", ready.message()),
            ready, began);
        return false;
      }
    }
    return true;
  }

  void PlayFaults() {
    tell_(absl::StrCat("round ", plan_.number, ", seed ", plan_.seed,
                       ", schedule:\n", Describe(schedule_)));
    for (const Named& one : all_) one.workload->Start();
    nemesis_.Play(schedule_, absl::Milliseconds(length_ms_), should_stop_);
    tell_("healing");
    const Micros healing = Now();
    const absl::Status healed = nemesis_.Heal(kPatience, should_stop_);
    facts_.recovery_ms = (Now() - healing) / 1'000;
    facts_.has_recovered = healed.ok();
    was_healing_interrupted_ = absl::IsCancelled(healed);
    if (!healed.ok() && !was_healing_interrupted_) {
      AddTrouble(absl::StrCat("not healed: ", healed.message()), healed,
                 healing);
    }
    absl::SleepFor(absl::Milliseconds(kQuietMs));
    const VoterChanges changes = stage_.steward.TakeVoterChanges();
    facts_.refused_voter_changes = changes.refused;
    facts_.completed_voter_changes = changes.completed;
    tell_(absl::StrCat("changes of the voters: ", changes.refused, " refused, ",
                       changes.completed, " completed"));
    for (const FaultRecord& record : nemesis_.records()) {
      facts_.faults.push_back({record.fault, record.what, record.struck,
                               SinceBegan(record.begin),
                               SinceBegan(record.end)});
    }
  }

  void Finish() {
    tell_("last reads");
    const Micros began = Now();
    // Side by side, because each waits for its timeouts if the members are
    // dead.
    std::vector<std::future<absl::Status>> results;
    for (const Named& one : all_) {
      results.push_back(std::async(std::launch::async, [&one] {
        one.workload->Stop();
        return one.workload->Finish();
      }));
    }
    auto result = results.begin();
    for (const Named& one : all_) {
      const absl::Status finished = (result++)->get();
      if (finished.ok()) continue;
      facts_.has_recovered = false;
      if (was_healing_interrupted_) continue;  // Service was not due yet.
      AddTrouble(absl::StrCat(one.name, " was not served in the end: ",
                              finished.ToString()),
                 finished, began);
    }
  }

  std::vector<FaultPeriod> FaultPeriods() const {
    std::vector<FaultPeriod> periods;
    for (const FaultRecord& record : nemesis_.records()) {
      if (!record.struck) continue;
      periods.push_back({record.begin, record.end, record.spares_majority,
                         record.isolates_broker, record.restarts_all_brokers});
    }
    return periods;
  }

  void Judge() {
    const Circumstances circumstances = {
        .unrest = nemesis_.unrest(),
        .changes = stage_.steward.TakeChanges(),
        .faults = FaultPeriods()};
    std::vector<Tally::Sample> samples;
    for (const Named& one : all_) {
      WorkloadFacts facts = {.workload = one.name};
      for (const Tally::Sample& sample : one.workload->tally().samples()) {
        samples.push_back(sample);
        if (sample.outcome == Outcome::kOk) facts.latencies.Add(sample.took);
        ++(sample.outcome == Outcome::kOk       ? facts.ok
           : sample.outcome == Outcome::kFailed ? facts.refused
                                                : facts.unknown);
      }
      if (const int64_t moves = one.workload->tally().moves(); moves > 0) {
        tell_(absl::StrCat(one.name,
                           ": moves of a session to another member: ", moves));
      }
      tell_(absl::StrCat("judging ", one.name));
      facts.verdict = one.workload->Check(circumstances);
      // No deadline has begun to run if the healing was not completed.
      if (was_healing_interrupted_ && facts.verdict.basis == Basis::kTiming) {
        tell_(absl::StrCat(one.name, " is left out: ", facts.verdict.why));
        continue;
      }
      if (!facts.verdict.ok()) Quote(one, facts);
      facts_.workloads.push_back(std::move(facts));
    }
    for (const Trouble& trouble : nemesis_.troubles())
      troubles_.push_back(trouble);
    if (IsFirst() && !should_stop_()) {
      for (std::string& omission : OmissionsOf(facts_, plan_.named_faults))
        troubles_.push_back({std::move(omission), Basis::kTiming});
    }
    facts_.seconds = SecondsOf(samples, plan_.run_began);
  }

  void Conclude() {
    for (const WorkloadFacts& facts : facts_.workloads) {
      if (!facts.verdict.IsViolation()) continue;
      tell_(absl::StrCat(facts.workload, " is violated: ", facts.verdict.why));
    }
    // Whatever went wrong, a crash too: what clients saw of it tells more.
    for (const Named& one : all_) {
      if (plan_.keep || !facts_.ok()) Keep(one);
      if (facts_.AllowsAnotherRound() && !should_stop_()) one.workload->Clear();
    }
  }

  // The part of the history that the verdict is about.
  static void Quote(const Named& one, WorkloadFacts& facts) {
    const std::vector<std::string> lines =
        absl::StrSplit(one.workload->History(), '\n');
    for (const int operation : facts.verdict.operations) {
      if (facts.excerpt.size() == kMostExcerpt) break;
      if (static_cast<size_t>(operation) < lines.size()) {
        facts.excerpt.push_back(lines[static_cast<size_t>(operation)]);
      }
    }
  }

  void Keep(const Named& one) const {
    const absl::Status kept =
        tools::WriteFileAtomically(absl::StrCat(plan_.directory, "/", one.name,
                                                "-", plan_.number, ".jsonl"),
                                   one.workload->History());
    if (!kept.ok()) tell_(std::string(kept.message()));
  }

  const RoundPlan& plan_;
  Stage& stage_;
  const Nemesis::Tell& tell_;
  const std::function<bool()>& should_stop_;
  Nemesis nemesis_;
  std::vector<ScheduledFault> schedule_;
  int64_t length_ms_ = 0;
  bool was_healing_interrupted_ = false;
  std::vector<Named> all_;
  ProcessorProbe probe_;
  std::vector<Trouble> troubles_;
  RoundFacts facts_;
};

}  // namespace

RoundFacts PlayRound(const RoundPlan& plan, Stage& stage,
                     const Nemesis::Tell& tell,
                     const std::function<bool()>& should_stop) {
  return Round(plan, stage, tell, should_stop).Play();
}

}  // namespace quorate::faults
