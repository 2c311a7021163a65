// Checks that healthy clients are answered soon while no fault is at work.

#ifndef QUORATE_TESTS_FAULTS_CHECKERS_PROMPTNESS_H_
#define QUORATE_TESTS_FAULTS_CHECKERS_PROMPTNESS_H_

#include <vector>

#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/ephemerals.h"
#include "tests/faults/checkers/verdict.h"

namespace quorate::faults {

// Rejects a call that has waited for longer than `bound` without any unrest.
Verdict CheckPromptness(const std::vector<Call>& calls,
                        const std::vector<Unrest>& unrest, Micros bound);

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_CHECKERS_PROMPTNESS_H_
