// What the clients of one run suffered, and the verdict that says so.

#ifndef QUORATE_TESTS_SCENARIOS_PLAYER_HARM_H_
#define QUORATE_TESTS_SCENARIOS_PLAYER_HARM_H_

#include <optional>
#include <string>
#include <vector>

#include "tests/simulation/common/event_queue.h"

namespace quorate::scenarios {

struct ClientWrite {
  simulation::Micros at = 0;
  std::string text;
  std::optional<simulation::Micros> acknowledged_at = {};
  // Since when the leaders have gone on without this acknowledged write.
  std::optional<simulation::Micros> lost_at = {};
};

// Two leaders commit different histories at the same time.
struct SplitBrain {
  simulation::Micros begin = 0;
  simulation::Micros end = 0;
  int first = 0;  // the index of the leader with the lower epoch
  int second = 0;
};

// No write was possible, and an ordinary election does not explain that.
struct Outage {
  simulation::Micros begin = 0;
  simulation::Micros end = 0;
  bool is_permanent = false;  // it outlasted the repair of every fault
  bool is_cut_short = false;  // only the closing repair kept it brief
};

struct ClientExperience {
  std::vector<ClientWrite> writes;
  std::vector<SplitBrain> splits;
  std::vector<Outage> outages;
  std::vector<simulation::Micros> stale_reads;
};

// When the first harm began, if there was any.
std::optional<simulation::Micros> FirstHarm(const ClientExperience& clients);

// "no harm", or each kind of harm, as in "no write was possible for 10 s".
std::string DescribeHarm(const ClientExperience& clients);

}  // namespace quorate::scenarios

#endif  // QUORATE_TESTS_SCENARIOS_PLAYER_HARM_H_
