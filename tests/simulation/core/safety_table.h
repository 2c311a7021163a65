// Runs the table of guards and checkers in tests/scenarios/safety/README.md,
// which also says what a row requires.

#ifndef QUORATE_TESTS_SIMULATION_CORE_SAFETY_TABLE_H_
#define QUORATE_TESTS_SIMULATION_CORE_SAFETY_TABLE_H_

#include <filesystem>

#include "absl/status/status.h"

namespace quorate::simulation {

// Prints the result of each row of the Markdown table in `page`. No other
// thread may run meanwhile. Returns InvalidArgument if the table or one of its
// schedules cannot be read, and Aborted if a row fails.
absl::Status RunSafetyTable(const std::filesystem::path& page);

}  // namespace quorate::simulation

#endif  // QUORATE_TESTS_SIMULATION_CORE_SAFETY_TABLE_H_
