#include "tests/faults/run/timing_rule.h"

#include <algorithm>
#include <cstddef>
#include <span>
#include <vector>

#include "absl/strings/str_cat.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/trouble.h"
#include "tests/faults/checkers/verdict.h"
#include "tests/faults/report/facts.h"
#include "tests/faults/run/processor_probe.h"

namespace quorate::faults {
namespace {

// The test is starved if it gets less of one processor than this. On two cores,
// its own load leaves it about 30 %, and sixteen busy loops leave it 7 %.
constexpr double kStarvedShare = 0.15;
// About five seconds. Over this time, one stall that is long enough to cause an
// election counts as starvation, but a single slow sample does not.
constexpr ptrdiff_t kLeastSamples = 10;
// Starvation acts like a fault, after which the brokers get this long to
// settle.
constexpr Micros kRecoveryTime = 20'000'000;

// Missing samples, at the beginning of a round, count as quick ones.
double ShareOf(std::span<const ProbeSample> window) {
  const Micros work = kProbeWork * std::max(kLeastSamples, std::ssize(window));
  Micros delay = 0;
  for (const ProbeSample& sample : window) {
    delay += sample.done - sample.due - kProbeWork;
  }
  return static_cast<double>(work) / static_cast<double>(work + delay);
}

double WorstShare(std::span<const ProbeSample> samples) {
  double least = 1;
  for (auto at = samples.begin(); at != samples.end(); ++at) {
    const ptrdiff_t count = std::min(kLeastSamples, samples.end() - at);
    least = std::min(least, ShareOf({at, at + count}));
  }
  return least;
}

// The share over the whole time from `from` to `to`, so that a short burst of
// load cannot excuse a long hang. As much of the recovery time is included as
// makes it lowest.
double ShareDuring(std::span<const ProbeSample> samples, Micros from,
                   Micros to) {
  const auto end = std::ranges::upper_bound(samples, to, {}, &ProbeSample::due);
  double least = 1;
  for (auto at = std::ranges::lower_bound(samples, from - kRecoveryTime, {},
                                          &ProbeSample::done);
       at < end; ++at) {
    least = std::min(least, ShareOf({at, end}));
    if (at->done >= from) break;
  }
  return least;
}

// A verdict without calls has measured no particular time.
Trouble TroubleOf(const WorkloadFacts& workload) {
  const Verdict& verdict = workload.verdict;
  Trouble trouble = {absl::StrCat(workload.workload, ": ", verdict.why),
                     verdict.basis};
  if (verdict.calls.empty()) return trouble;
  trouble.from = kNever;
  trouble.to = 0;
  for (const DescribedCall& each : verdict.calls) {
    trouble.from = std::min(trouble.from, each.call.called);
    trouble.to = std::max(trouble.to, each.call.returned);
  }
  return trouble;
}

}  // namespace

void ApplyTimingRule(const std::vector<Trouble>& troubles,
                     const std::vector<ProbeSample>& samples,
                     RoundFacts& round) {
  round.processor_share = WorstShare(samples);
  const auto set_aside = [&](const Trouble& trouble) {
    const double share = trouble.to == kNever
                             ? round.processor_share
                             : ShareDuring(samples, trouble.from, trouble.to);
    if (trouble.basis == Basis::kData || share >= kStarvedShare) return false;
    round.unjudged.push_back({trouble.what, share});
    return true;
  };
  for (const Trouble& trouble : troubles) {
    if (!set_aside(trouble)) round.troubles.push_back(trouble.what);
  }
  for (WorkloadFacts& workload : round.workloads) {
    if (!workload.verdict.ok() && set_aside(TroubleOf(workload))) {
      workload.verdict.answer = Answer::kTooBusy;
    }
  }
}

}  // namespace quorate::faults
