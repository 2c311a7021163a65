// The player's command line, which tools/scenario describes.

#ifndef QUORATE_TESTS_SCENARIOS_PLAYER_INVOCATION_H_
#define QUORATE_TESTS_SCENARIOS_PLAYER_INVOCATION_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tests/scenarios/player/rule_switch.h"

namespace quorate::scenarios {

struct Invocation {
  bool show = false;
  bool rewrite = false;
  bool why = false;
  bool html = false;
  RuleSet without;
  std::string page;  // empty: the default
  std::vector<std::string> files;
};

// `words` does not include the program's name.
absl::StatusOr<Invocation> ParseInvocation(
    const std::vector<std::string>& words);

}  // namespace quorate::scenarios

#endif  // QUORATE_TESTS_SCENARIOS_PLAYER_INVOCATION_H_
