// Session order: did the sequential creates of each session take effect in the
// order in which they were sent, whether they were answered or not?

#ifndef QUORATE_TESTS_FAULTS_WORKLOADS_SESSION_ORDER_H_
#define QUORATE_TESTS_FAULTS_WORKLOADS_SESSION_ORDER_H_

#include "tests/faults/checkers/sequential_names.h"
#include "tests/faults/checkers/verdict.h"

namespace quorate::faults {

// The znodes in `listing` are named SESSION_POSITION_NUMBER, where POSITION
// grows with each create that the session sends.
Verdict CheckSessionOrder(const SequentialListing& listing);

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_WORKLOADS_SESSION_ORDER_H_
