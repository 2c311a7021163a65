// Recording: all that happened in one run of a scenario.

#ifndef QUORATE_TESTS_SCENARIOS_PLAYER_RECORDING_H_
#define QUORATE_TESTS_SCENARIOS_PLAYER_RECORDING_H_

#include <string>
#include <vector>

#include "tests/scenarios/player/harm.h"
#include "tests/scenarios/player/rule_switch.h"
#include "tests/scenarios/player/timeline.h"
#include "tests/simulation/common/event_queue.h"

namespace quorate::scenarios {

// A command with its output.
struct PlayedLine {
  int number = 0;
  std::string text;
  simulation::Micros at = 0;
  std::vector<std::string> output = {};
  // Advice for the reader. It is shown, but not stored or compared.
  std::string note = {};
};

struct Recording {
  RuleSet without;
  std::vector<PlayedLine> commands;
  Timeline timeline;
  ClientExperience clients;
  // Why the run failed or ended early; empty if it did neither.
  std::string interruption;
  // Why the run does not show what the missing rules prevent; empty if it does.
  std::string unfairness;
  // The harm that preceded the unfairness, and so stands; empty if none did.
  std::string fair_harm;
};

enum class Outcome { kNoHarm, kHarm, kNoVerdict };
Outcome OutcomeOf(const Recording& run);

// "no harm", the harm, or "no verdict" with the reason.
std::string Verdict(const Recording& run);

// One aligned line for each run: "without rule 14: VERDICT".
std::string FormatVerdicts(const std::vector<Recording>& runs);

// "7: remove 4 5", and the output below it, safe for a terminal.
std::string FormatCommand(const PlayedLine& command);

// The commands of one or two runs, with the output of both where it differs.
std::string FormatTranscript(const std::vector<Recording>& runs);

}  // namespace quorate::scenarios

#endif  // QUORATE_TESTS_SCENARIOS_PLAYER_RECORDING_H_
