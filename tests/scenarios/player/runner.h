// Runner: plays scenario files and compares what happens with what is expected.
//
// After every command line all checks of the simulator must hold. Every file
// ends with heal-and-converge.
//
// A scenario depends on nothing but its text. Not thread-safe across scenarios
// that share a Runner; different ones may run on different threads.

#ifndef QUORATE_TESTS_SCENARIOS_PLAYER_RUNNER_H_
#define QUORATE_TESTS_SCENARIOS_PLAYER_RUNNER_H_

#include <optional>
#include <ostream>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/types/span.h"
#include "coord/consensus/guard.h"
#include "tests/scenarios/player/narration.h"
#include "tests/scenarios/player/recording.h"
#include "tests/scenarios/player/rule_switch.h"
#include "tests/simulation/core/checks/check.h"

namespace quorate::scenarios {

struct ScenarioFile {
  std::string name;  // for messages, such as "rule_07_one_at_a_time.txt"
  std::string text;
};

struct ScenarioFailure {
  std::string file;
  int line = 0;
  std::string why;
};
// "rule_07.txt:12: WHY".
std::string Describe(const ScenarioFailure& failure);

// Plays one file up to its first failure; nothing: it passed.
std::optional<ScenarioFailure> PlayScenario(const ScenarioFile& file);

struct Comparison {
  std::string file;
  Narration narration;
  // The run with all rules, then the one without some. There is none if the
  // file cannot be parsed, and no second one if the first has failed.
  std::vector<Recording> runs;
  std::optional<ScenarioFailure> failure;  // of the first run
};

// Records the file with all rules, and again `without` some, if any are named.
// Steps without an expected output are not compared, and the second run goes on
// past every failure. A `transcript` receives each command of the first run as
// it ends. No other thread may run meanwhile.
Comparison CompareRuns(const ScenarioFile& file, const RuleSet& without,
                       std::ostream* transcript = nullptr);

// Switches `guards` off once the ensemble is founded, and returns what the
// simulator's checkers report. Failed commands, `expect` and stored output are
// ignored. The run ends before heal-and-converge, or when a member fails an
// internal check. Returns nothing if the file cannot be parsed. No other thread
// may run meanwhile.
std::vector<simulation::Violation> ViolationsWithout(
    const ScenarioFile& file, absl::Span<const consensus::Guard> guards);

// Plays the file and returns its text with what really happened as expected
// output. InvalidArgument: not a scenario; Aborted, saying where: a check, an
// expectation or a command failed, which no rewriting can mend.
absl::StatusOr<std::string> RewriteScenario(const ScenarioFile& file);

}  // namespace quorate::scenarios

#endif  // QUORATE_TESTS_SCENARIOS_PLAYER_RUNNER_H_
