// Draws one run of a scenario as inline SVG.

#ifndef QUORATE_TESTS_SCENARIOS_PAGE_RUN_CHART_H_
#define QUORATE_TESTS_SCENARIOS_PAGE_RUN_CHART_H_

#include <string>

#include "tests/scenarios/player/narration.h"
#include "tests/scenarios/player/recording.h"
#include "tests/simulation/common/event_queue.h"

namespace quorate::scenarios {

struct ChartScale {
  simulation::Micros begin = 0;
  simulation::Micros end = 0;
  double width = 0;
  size_t quorum_lanes = 1;  // the same in both runs, so that their rows align
};

std::string RunChart(const Recording& run, const Narration& narration,
                     const ChartScale& scale);
std::string RunChartLegend();
std::string RunChartStyle();

}  // namespace quorate::scenarios

#endif  // QUORATE_TESTS_SCENARIOS_PAGE_RUN_CHART_H_
