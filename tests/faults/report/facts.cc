#include "tests/faults/report/facts.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "tools/bench/histogram.h"

namespace quorate::faults {

bool RoundFacts::IsViolated() const {
  return !troubles.empty() ||
         std::ranges::any_of(workloads, &Verdict::IsViolation,
                             &WorkloadFacts::verdict);
}

void RunFacts::Add(RoundFacts round) {
  for (WorkloadFacts& workload : round.workloads) {
    latencies[workload.workload].Add(
        std::exchange(workload.latencies, tools::Histogram()));
  }
  rounds.push_back(std::move(round));
}

bool RunFacts::IsViolated() const {
  return std::ranges::any_of(rounds, &RoundFacts::IsViolated) ||
         std::ranges::any_of(leaks, &LeakFacts::grows);
}

bool RunFacts::IsTooBusy() const {
  return !IsViolated() && !std::ranges::all_of(rounds, &RoundFacts::ok);
}

bool RunFacts::ok() const {
  return !rounds.empty() && !was_interrupted && !IsViolated() && !IsTooBusy();
}

std::vector<std::string> RejectingWorkloads(const RunFacts& facts) {
  std::vector<std::string> names;
  for (const RoundFacts& round : facts.rounds) {
    for (const WorkloadFacts& workload : round.workloads) {
      if (workload.verdict.answer == Answer::kIllegal) {
        names.push_back(workload.workload);
      }
    }
  }
  return names;
}

std::string SearchResultOf(const RunFacts& facts) {
  const std::vector<std::string> finders = RejectingWorkloads(facts);
  const std::string bug = "The planted bug " + facts.planted_bug;
  if (finders.empty()) return bug + " was NOT FOUND.";
  return absl::StrCat(bug, " was FOUND in round ", facts.rounds.back().number,
                      ", by: ", absl::StrJoin(finders, ", "), ".");
}

std::string ProcessorShareOf(const RunFacts& facts) {
  double least = 1;
  for (const RoundFacts& round : facts.rounds) {
    least = std::min(least, round.processor_share);
  }
  return absl::StrFormat(
      "In its worst five seconds, the test got %.0f %% of a processor.",
      100 * least);
}

std::vector<std::string> UnjudgedChecksOf(const RunFacts& facts) {
  std::vector<std::string> lines;
  for (const RoundFacts& round : facts.rounds) {
    for (const Unjudged& check : round.unjudged) {
      lines.push_back(absl::StrFormat(
          "not judged in round %d, at %.0f %% of a processor: %s", round.number,
          100 * check.processor_share, check.what));
    }
  }
  return lines;
}

std::vector<std::string> OmissionsOf(
    const RoundFacts& round, const std::vector<std::string>& named_faults) {
  std::vector<std::string> omissions;
  for (size_t i = 0; i < named_faults.size(); ++i) {
    const bool was_tried = i < round.faults.size();
    if (was_tried && round.faults[i].struck) continue;
    omissions.push_back(absl::StrCat(
        "the fault ", named_faults[i], " did not strike: ",
        was_tried ? round.faults[i].what : "the round ended before it"));
  }
  if (omissions.empty() &&
      std::ranges::none_of(round.faults, &FaultFacts::struck)) {
    omissions.emplace_back(
        "no fault struck; pass --faults, or a longer --round");
  }
  for (const WorkloadFacts& workload : round.workloads) {
    if (workload.ok == 0)
      omissions.push_back(
          absl::StrCat("the workload ", workload.workload, " got no answer"));
  }
  return omissions;
}

std::vector<Sum> SumsOf(const RunFacts& facts) {
  std::vector<Sum> sums;
  double seconds = 0;
  for (const RoundFacts& round : facts.rounds) {
    seconds += static_cast<double>(round.seconds.size());
    for (const WorkloadFacts& workload : round.workloads) {
      auto sum = std::find_if(sums.begin(), sums.end(), [&](const Sum& other) {
        return other.name == workload.workload;
      });
      if (sum == sums.end()) {
        sum = sums.insert(sums.end(), Sum{.name = workload.workload});
      }
      sum->ok += workload.ok;
      sum->refused += workload.refused;
      sum->unknown += workload.unknown;
      ++sum->checked;
      if (workload.verdict.IsViolation()) ++sum->failed;
    }
  }
  for (Sum& sum : sums) {
    if (seconds > 0) sum.per_second = static_cast<double>(sum.ok) / seconds;
    const auto latencies = facts.latencies.find(sum.name);
    if (latencies == facts.latencies.end()) continue;
    sum.median_us = latencies->second.Percentile(50);
    sum.p99_us = latencies->second.Percentile(99);
  }
  return sums;
}

std::vector<FaultSum> FaultSumsOf(const RunFacts& facts) {
  std::map<std::string, FaultSum> sums;
  for (const RoundFacts& round : facts.rounds) {
    for (const FaultFacts& fault : round.faults) {
      FaultSum& sum = sums[fault.fault];
      sum.fault = fault.fault;
      ++(fault.struck ? sum.struck : sum.left_out);
      sum.duration_ms += fault.end_ms - fault.begin_ms;
    }
  }
  std::vector<FaultSum> list;
  for (const auto& [name, sum] : sums) list.push_back(sum);
  return list;
}

int64_t ElectionsOf(const RunFacts& facts) {
  int64_t elections = 0;
  uint32_t epoch = 0;
  for (const RoundFacts& round : facts.rounds) {
    for (const Reign& reign : round.reigns) {
      if (reign.epoch > epoch) ++elections;
      epoch = std::max(epoch, reign.epoch);
    }
  }
  return elections;
}

int64_t ConfigurationChangesOf(const RunFacts& facts) {
  int64_t changes = 0;
  for (const RoundFacts& round : facts.rounds) {
    changes += round.configuration_changes;
  }
  return changes;
}

int64_t RefusedCommandsOf(const RunFacts& facts) {
  int64_t commands = 0;
  for (const RoundFacts& round : facts.rounds) {
    for (const Refusal& refusal : round.refusals) commands += refusal.commands;
  }
  return commands;
}

}  // namespace quorate::faults
