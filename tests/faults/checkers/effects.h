// Effects: does each message have its effect exactly once?
//
// Whoever processes a topic gives each message an effect, such as a row in a
// database. A message may stand in the log twice, as its producer can have
// given it up without knowing that it was taken; it is one message all the
// same.
//
// REPORTED:
//   - a message that had its effect twice;
//   - one that is in the log and had none, after all was processed;
//   - an effect of a message that is not in the log.
// NOT SEEN: the order of effects.

#ifndef QUORATE_TESTS_FAULTS_CHECKERS_EFFECTS_H_
#define QUORATE_TESTS_FAULTS_CHECKERS_EFFECTS_H_

#include <string>
#include <vector>

#include "tests/faults/checkers/broker_log.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/verdict.h"

namespace quorate::faults {

struct Effect {
  std::string message = {};  // what is in it, unique in the history
  Call call = {};            // of the handler
};

struct EffectHistory {
  // All that there are, after everything was processed; in any order.
  std::vector<Effect> effects = {};
  std::vector<ReadMessage> log = {};  // from end to end
};

Verdict CheckEffects(const EffectHistory& history);

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_CHECKERS_EFFECTS_H_
