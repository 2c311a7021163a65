// Self-contained HTML pages that show each scenario's runs side by side.

#ifndef QUORATE_TESTS_SCENARIOS_PAGE_SCENARIO_PAGE_H_
#define QUORATE_TESTS_SCENARIOS_PAGE_SCENARIO_PAGE_H_

#include <string>
#include <vector>

#include "tests/scenarios/player/runner.h"

namespace quorate::scenarios {

// Each comparison must have a run.
std::string ScenarioPage(const std::vector<Comparison>& scenarios);

// The same with an introduction; each lesson must have both runs. A lesson's
// chart omits the waiting time before its first remark.
std::string LessonsPage(const std::vector<Comparison>& lessons);

}  // namespace quorate::scenarios

#endif  // QUORATE_TESTS_SCENARIOS_PAGE_SCENARIO_PAGE_H_
