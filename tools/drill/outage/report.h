// The facts of an outage, for the terminal and as JSON.

#ifndef QUORATE_TOOLS_DRILL_OUTAGE_REPORT_H_
#define QUORATE_TOOLS_DRILL_OUTAGE_REPORT_H_

#include <string>
#include <vector>

#include "coord/runtime/json.h"
#include "tools/common/console.h"
#include "tools/drill/outage/facts.h"

namespace quorate::tools {

// The claims of each act, and a table of the counts.
void PrintSummary(const Console& console, const OutageFacts& facts);

// Prints what the three acts have shown, how many claims were observed, and the
// lessons.
void PrintConclusion(const Console& console, const OutageFacts& facts);

// "act 1: two-controllers (...)" for each claim that was not met.
std::vector<std::string> Unmet(const OutageFacts& facts);

Json FactsJson(const OutageFacts& facts);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_DRILL_OUTAGE_REPORT_H_
