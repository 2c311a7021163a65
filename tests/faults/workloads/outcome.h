// OutcomeOf: what a client knows of a call that has returned.

#ifndef QUORATE_TESTS_FAULTS_WORKLOADS_OUTCOME_H_
#define QUORATE_TESTS_FAULTS_WORKLOADS_OUTCOME_H_

#include "absl/status/status.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/verdict.h"

namespace quorate::faults {

// kOk: done, or an answer about the state, such as NoNode. kFailed: refused for
// another reason and certainly not carried out. Else kUnknown.
Outcome OutcomeOf(const absl::Status& status);

// Classifies the error of a step that had to succeed. An answer about the
// state, a crash, a local error or damaged data is kData. Every other error can
// follow from a timeout.
Basis BasisOf(const absl::Status& error);

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_WORKLOADS_OUTCOME_H_
