// Summary: the facts of a run as tables for a terminal, or as JSON.

#ifndef QUORATE_TESTS_FAULTS_REPORT_SUMMARY_H_
#define QUORATE_TESTS_FAULTS_REPORT_SUMMARY_H_

#include "tests/faults/report/facts.h"
#include "tools/common/console.h"
#include "tools/common/text.h"

namespace quorate::faults {

void PrintSummary(const RunFacts& facts, const tools::Console& console);

// Everything but the seconds of each round.
tools::Json SummaryJson(const RunFacts& facts);

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_REPORT_SUMMARY_H_
