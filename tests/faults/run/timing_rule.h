// The rule that decides which failed checks are violations.
//
// A check of data always counts. A check of timing counts unless the test was
// starved, on average, over the time that the check measured. The rule
// never turns a failed check into a pass: the round is then too busy to judge.

#ifndef QUORATE_TESTS_FAULTS_RUN_TIMING_RULE_H_
#define QUORATE_TESTS_FAULTS_RUN_TIMING_RULE_H_

#include <vector>

#include "tests/faults/checkers/trouble.h"
#include "tests/faults/report/facts.h"
#include "tests/faults/run/processor_probe.h"

namespace quorate::faults {

// Adds each trouble to the round's `troubles` or to its `unjudged`. A verdict
// of the round that does not count becomes kTooBusy, and is added to
// `unjudged`.
void ApplyTimingRule(const std::vector<Trouble>& troubles,
                     const std::vector<ProbeSample>& samples,
                     RoundFacts& round);

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_RUN_TIMING_RULE_H_
