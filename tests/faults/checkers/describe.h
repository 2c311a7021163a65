// Describe: calls and lists as text, for verdicts.

#ifndef QUORATE_TESTS_FAULTS_CHECKERS_DESCRIBE_H_
#define QUORATE_TESTS_FAULTS_CHECKERS_DESCRIBE_H_

#include <cstdint>
#include <string>
#include <vector>

#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/verdict.h"

namespace quorate::faults {

// These begin the sentence of a verdict whose calls show that much.
inline constexpr char kStaleRead[] = "a stale read: ";
inline constexpr char kLostWrite[] = "an acknowledged write was lost: ";

// "client 3", or "client 3 at member 1".
std::string ClientText(const Call& call);

// The answer, or what became of a call that has none.
std::string AnswerText(const DescribedCall& described);

// The verdict's calls, in the order in which they began.
std::vector<DescribedCall> CallsInOrder(const Verdict& verdict);

// The sentence and the first few calls, with the times of the histories.
std::string OneLine(const Verdict& verdict);

// "1:17": epoch and counter, as everywhere in Quorate.
std::string ZxidText(uint64_t zxid);

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_CHECKERS_DESCRIBE_H_
