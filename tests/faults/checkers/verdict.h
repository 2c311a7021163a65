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
  // A check of timing failed while the test was starved. No checker says this;
  // see run/timing_rule.h.
  kTooBusy,
};

// What a check relies on.
enum class Basis {
  kData,    // what was answered or stored; no load can excuse a failure
  kTiming,  // a deadline, which a starved machine can miss
};

// A call as the reports show it.
struct DescribedCall {
  Call call = {};
  std::string request = {};  // such as: set "b"
  std::string answer = {};   // counts only if the outcome is kOk
  // Its answer is provably wrong: it is impossible, late, or contradicts what
  // had been acknowledged. Reports paint it red.
  bool is_culprit = false;
  // It is one of several calls whose answers cannot all be right.
  bool is_suspect = false;
};

inline DescribedCall AsCulprit(DescribedCall call) {
  call.is_culprit = true;
  return call;
}

struct Verdict {
  Answer answer = Answer::kOk;
  // One sentence, without clients and times. Empty if it is kOk.
  std::string why = {};
  // The shortest failing part that was found: indices, ascending, in the first
  // list of the history. May be empty: `why` then names what it is about.
  std::vector<int> operations = {};
  // The calls that show the violation, from any list and in any order.
  // Unless one is marked, all are suspects, and a lone call is the culprit.
  std::vector<DescribedCall> calls = {};
  Basis basis = Basis::kData;
  int culprit = -1;  // one of `operations`, which WithCalls() marks

  bool ok() const { return answer == Answer::kOk; }
  bool IsViolation() const { return !ok() && answer != Answer::kTooBusy; }
};

inline Verdict Illegal(std::string why, std::vector<int> operations,
                       std::vector<DescribedCall> calls = {}) {
  return {Answer::kIllegal, std::move(why), std::move(operations),
          std::move(calls)};
}

// A deadline was missed. The calls must span the time that was measured.
inline Verdict TooLate(std::string why, std::vector<int> operations,
                       std::vector<DescribedCall> calls) {
  return {Answer::kIllegal, std::move(why), std::move(operations),
          std::move(calls), Basis::kTiming};
}

// Timeouts have left the history incomplete, or too vague to be searched.
inline Verdict Undecided(std::string why) {
  return {.answer = Answer::kUnknown,
          .why = std::move(why),
          .basis = Basis::kTiming};
}

inline Verdict WithCulprit(int operation, Verdict verdict) {
  verdict.culprit = operation;
  return verdict;
}

// Adds the verdict's operations, which are in `list`, to its calls.
template <typename Operation, typename Describer>
Verdict WithCalls(Verdict verdict, const std::vector<Operation>& list,
                  Describer describe) {
  for (const int index : verdict.operations) {
    verdict.calls.push_back(describe(list[index]));
    if (index == verdict.culprit) verdict.calls.back().is_culprit = true;
  }
  return verdict;
}

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_CHECKERS_VERDICT_H_
