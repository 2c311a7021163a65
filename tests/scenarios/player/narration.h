// Narration: a scenario's comments, arranged for its page.

#ifndef QUORATE_TESTS_SCENARIOS_PLAYER_NARRATION_H_
#define QUORATE_TESTS_SCENARIOS_PLAYER_NARRATION_H_

#include <cstddef>
#include <string>
#include <vector>

#include "tests/scenarios/player/script.h"

namespace quorate::scenarios {

struct Narration {
  struct Remark {
    size_t command = 0;  // how many commands precede it
    std::string text;
  };

  // The opening comment. Its first line is the title if a bare "#" follows.
  std::string title;
  std::string story;
  std::vector<Remark> remarks;  // the other comments
};

Narration NarrationOf(const Script& script);

}  // namespace quorate::scenarios

#endif  // QUORATE_TESTS_SCENARIOS_PLAYER_NARRATION_H_
