// Chart: one round over time, as inline SVG: the faults in their lanes, the
// leaders and controllers, operations by outcome, and how long they took.

#ifndef QUORATE_TESTS_FAULTS_REPORT_CHART_H_
#define QUORATE_TESTS_FAULTS_REPORT_CHART_H_

#include <string>
#include <vector>

#include "tests/faults/report/facts.h"
#include "tests/faults/report/violation.h"

namespace quorate::faults {

std::string RoundChart(const RoundFacts& round,
                       const std::vector<Violation>& violations,
                       bool has_brokers);

// Draws its calls as bars, with a lane for each client, below its faults.
std::string ViolationChart(const Violation& violation);

// The style sheet's part for charts.
std::string ChartStyle();

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_REPORT_CHART_H_
