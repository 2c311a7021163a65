#include "tests/faults/report/violation.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "tests/faults/checkers/describe.h"
#include "tools/common/markup.h"

namespace quorate::faults {
namespace {

constexpr int64_t kMaxCalls = 10;
// For this long after a fault, members may still elect or catch up.
constexpr int64_t kJustEndedMs = 5'000;

std::string PreciseSeconds(Micros time) {
  return absl::StrFormat("%.4f s", static_cast<double>(time) / 1e6);
}

bool IsMarked(const DescribedCall& call) {
  return call.is_culprit || call.is_suspect;
}

// For the calls of a checker that has marked none.
void MarkAll(std::vector<DescribedCall>& calls) {
  for (DescribedCall& each : calls) {
    (calls.size() == 1 ? each.is_culprit : each.is_suspect) = true;
  }
}

void AddCalls(std::vector<DescribedCall> calls, Micros run_began,
              Violation& violation) {
  if (std::ranges::none_of(calls, IsMarked)) MarkAll(calls);
  violation.notes.emplace_back(
      std::ranges::any_of(calls, &DescribedCall::is_culprit)
          ? "The call in red is the one that breaks the check."
          : "No single call can be blamed: the calls in yellow break the "
            "check together.");
  if (const int64_t omitted = std::ssize(calls) - kMaxCalls; omitted > 0) {
    for (int64_t i = 0; i < omitted; ++i) {
      calls.erase(std::ranges::min_element(calls, {}, IsMarked));
    }
    violation.notes.push_back(
        absl::StrCat("Earlier calls that are not shown: ", omitted));
  }
  for (DescribedCall& each : calls) {
    Call& call = each.call;
    if (call.returned == kNever) call.returned = call.called;
    call.called -= run_began;
    call.returned -= run_began;
    violation.end_ms = std::max(violation.end_ms, call.returned / 1'000 + 1);
  }
  violation.begin_ms = calls.front().call.called / 1'000;
  violation.calls = std::move(calls);
}

void AddFaults(const RoundFacts& round, Violation& violation) {
  for (const FaultFacts& fault : round.faults) {
    if (!fault.struck || fault.begin_ms > violation.end_ms ||
        fault.end_ms + kJustEndedMs < violation.begin_ms) {
      continue;
    }
    violation.faults.push_back(fault);
    violation.notes.push_back(absl::StrCat(
        fault.end_ms < violation.begin_ms ? "Fault just ended: "
                                          : "Fault in force: ",
        fault.fault, ", ", tools::AsSeconds(fault.begin_ms), " to ",
        tools::AsSeconds(fault.end_ms), " (", fault.what, ")"));
  }
  if (violation.faults.empty()) {
    violation.notes.emplace_back("No fault was in force or had just ended.");
  }
}

}  // namespace

std::vector<Violation> ViolationsOf(const RoundFacts& round, Micros run_began) {
  std::vector<Violation> violations;
  for (const WorkloadFacts& workload : round.workloads) {
    const Verdict& verdict = workload.verdict;
    if (!verdict.IsViolation()) continue;
    Violation& violation = violations.emplace_back();
    violation.workload = workload.workload;
    violation.sentence =
        absl::StrCat(verdict.answer == Answer::kUnknown ? "not decided: " : "",
                     verdict.why, ".");
    if (verdict.calls.empty()) continue;
    AddCalls(CallsInOrder(verdict), run_began, violation);
    AddFaults(round, violation);
  }
  return violations;
}

std::vector<std::string> CallColumns() {
  return {"client", "call", "answer", "from", "to"};
}

std::vector<std::string> CallCells(const DescribedCall& described) {
  const Call& call = described.call;
  return {
      ClientText(call), described.request, AnswerText(described),
      PreciseSeconds(call.called),
      call.outcome == Outcome::kUnknown ? "-" : PreciseSeconds(call.returned)};
}

}  // namespace quorate::faults
