#include "tests/faults/checkers/promptness.h"

#include <algorithm>
#include <vector>

#include "absl/strings/str_cat.h"

namespace quorate::faults {

Verdict CheckPromptness(const std::vector<Call>& calls,
                        const std::vector<Unrest>& unrest, Micros bound) {
  for (const Call& call : calls) {
    const auto excuses = [&](const Unrest& each) {
      return each.from <= call.called + bound && each.to >= call.called;
    };
    const Micros took = call.returned - call.called;
    if (took <= bound || std::ranges::any_of(unrest, excuses)) continue;
    return TooLate(absl::StrCat("a healthy client waited ", took / 1'000,
                                " ms, although no fault was at work"),
                   {}, {{call, "read or write", "OK"}});
  }
  return {};
}

}  // namespace quorate::faults
