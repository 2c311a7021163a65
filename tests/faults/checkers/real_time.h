// Real time: numbers that are handed out in order grow in real time.

#ifndef QUORATE_TESTS_FAULTS_CHECKERS_REAL_TIME_H_
#define QUORATE_TESTS_FAULTS_CHECKERS_REAL_TIME_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "tests/faults/checkers/call.h"

namespace quorate::faults {

struct NumberedCall {
  int64_t number = 0;
  Call call = {};
  int index = 0;  // in the history
};

struct Inversion {
  NumberedCall higher = {};  // had been told when the other was asked for
  NumberedCall lower = {};   // or as high, if numbers are `unique`
};

// Two that are in the wrong order, if there are any. If numbers are to be
// `unique`, two alike are wrong too, whenever they came.
std::optional<Inversion> FindInversion(std::vector<NumberedCall> calls,
                                       bool unique);

// Pairs each operation in `indices` with the one that has the highest `value`
// among those that had returned before it was called. The pairs are in order of
// their calls; an operation without such a predecessor is omitted.
template <typename Operation, typename Value>
std::vector<std::pair<int, int>> PairWithHighestBefore(
    const std::vector<Operation>& operations, std::vector<int> indices,
    Value Operation::* value) {
  const auto of = [&](int i) -> const Operation& {
    return operations[static_cast<size_t>(i)];
  };
  std::vector<int> by_return = indices;
  std::ranges::sort(indices, {}, [&](int i) { return of(i).call.called; });
  std::ranges::sort(by_return, {}, [&](int i) { return of(i).call.returned; });
  std::vector<std::pair<int, int>> pairs;
  int highest = -1;
  auto next = by_return.begin();
  for (const int i : indices) {
    for (; next != by_return.end() && of(*next).call.Before(of(i).call);
         ++next) {
      if (highest < 0 || of(*next).*value > of(highest).*value) highest = *next;
    }
    if (highest >= 0) pairs.emplace_back(i, highest);
  }
  return pairs;
}

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_CHECKERS_REAL_TIME_H_
