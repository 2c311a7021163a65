// Verdict: what a checker says of a history.

#ifndef QUORATE_TESTS_FAULTS_CHECKERS_VERDICT_H_
#define QUORATE_TESTS_FAULTS_CHECKERS_VERDICT_H_

#include <string>
#include <utility>
#include <vector>

#include "tests/faults/checkers/call.h"

namespace quorate::faults {

enum class Answer {
  kOk,
  kIllegal,
  // The search was given up at its bound: nothing is proven. It fails a run.
  kUnknown,
};

// A call as the reports show it.
struct DescribedCall {
  Call call = {};
  std::string request = {};  // such as: set "b"
  std::string answer = {};   // counts only if the outcome is kOk
};

struct Verdict {
  Answer answer = Answer::kOk;
  // One sentence, without clients and times. Empty if it is kOk.
  std::string why = {};
  // The shortest failing part that was found: indices, ascending, in the first
  // list of the history. May be empty: `why` then names what it is about.
  std::vector<int> operations = {};
  // The calls that show the violation, from any list and in any order.
  std::vector<DescribedCall> calls = {};

  bool ok() const { return answer == Answer::kOk; }
};

inline Verdict Illegal(std::string why, std::vector<int> operations,
                       std::vector<DescribedCall> calls = {}) {
  return {Answer::kIllegal, std::move(why), std::move(operations),
          std::move(calls)};
}

// Adds the verdict's operations, which are in `list`, to its calls.
template <typename Operation, typename Describer>
Verdict WithCalls(Verdict verdict, const std::vector<Operation>& list,
                  Describer describe) {
  for (const int index : verdict.operations) {
    verdict.calls.push_back(describe(list[index]));
  }
  return verdict;
}

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_CHECKERS_VERDICT_H_
