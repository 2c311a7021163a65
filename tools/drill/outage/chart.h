// Chart: one act over time, as inline SVG.

#ifndef QUORATE_TOOLS_DRILL_OUTAGE_CHART_H_
#define QUORATE_TOOLS_DRILL_OUTAGE_CHART_H_

#include <string>

#include "tools/drill/outage/facts.h"

namespace quorate::tools {

// From top to bottom: the numbered moments of the act, a lane for each member
// and broker, the joint configurations, the refused membership changes, and the
// writes by outcome. With `beside` it is one half of a comparison: the writes
// have the scale of that act, and the moments, which need a key, are left out.
std::string ActChart(const ActFacts& act, double width,
                     const ActFacts* beside = nullptr);

// The legend and the style sheet, which are the same for all acts.
std::string ChartLegend();
std::string ChartStyle();

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_DRILL_OUTAGE_CHART_H_
