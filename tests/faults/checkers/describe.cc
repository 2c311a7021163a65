#include "tests/faults/checkers/describe.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "tests/faults/checkers/call.h"

namespace quorate::faults {

namespace {

std::string Seconds(Micros time) {
  return absl::StrFormat("%d.%06d", time / 1'000'000, time % 1'000'000);
}

std::string ToText(const Call& call) {
  if (call.outcome == Outcome::kUnknown) {
    return absl::StrCat("client ", call.client, ", from ", Seconds(call.called),
                        " s on, never answered");
  }
  return absl::StrCat("client ", call.client, ", ", Seconds(call.called),
                      " to ", Seconds(call.returned), " s");
}

std::string JoinSome(const std::vector<std::string>& items,
                     const std::string& separator) {
  constexpr size_t kShown = 12;
  const size_t shown = std::min(items.size(), kShown);
  std::string text = absl::StrJoin(
      items.begin(), items.begin() + static_cast<std::ptrdiff_t>(shown),
      separator);
  if (shown < items.size()) {
    absl::StrAppend(&text, separator, "and ", items.size() - shown, " more");
  }
  return text;
}

}  // namespace

std::string ClientText(const Call& call) {
  std::string text = absl::StrCat("client ", call.client);
  if (call.member != 0) absl::StrAppend(&text, " at member ", call.member);
  return text;
}

std::string AnswerText(const DescribedCall& described) {
  if (described.call.ok()) return described.answer;
  return described.call.outcome == Outcome::kFailed ? "must have no effect"
                                                    : "no answer";
}

std::vector<DescribedCall> CallsInOrder(const Verdict& verdict) {
  std::vector<DescribedCall> calls = verdict.calls;
  std::ranges::stable_sort(
      calls, {}, [](const DescribedCall& each) { return each.call.called; });
  return calls;
}

std::string OneLine(const Verdict& verdict) {
  std::vector<std::string> calls;
  for (const DescribedCall& each : CallsInOrder(verdict)) {
    calls.push_back(absl::StrCat(each.request, " -> ", AnswerText(each), " (",
                                 ToText(each.call), ")"));
  }
  return absl::StrCat(verdict.why, calls.empty() ? "" : ": ",
                      JoinSome(calls, "; "));
}

std::string ZxidText(uint64_t zxid) {
  return absl::StrCat(zxid >> 32, ":", zxid & UINT32_MAX);
}

}  // namespace quorate::faults
