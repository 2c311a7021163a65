// How the links of both simulated networks behave.

#ifndef QUORATE_TESTS_SIMULATION_COMMON_LINKS_H_
#define QUORATE_TESTS_SIMULATION_COMMON_LINKS_H_

#include <algorithm>
#include <cstdint>

#include "coord/base/seeded_random.h"
#include "tests/simulation/common/event_queue.h"

namespace quorate::simulation {

struct NetworkOptions {
  // A message takes a time drawn evenly from here, but does not overtake those
  // sent before it on its link.
  Micros min_delay = 500;
  Micros max_delay = 500;
  uint32_t loss_per_million = 0;
  uint32_t duplicate_per_million = 0;
  // So many messages take up to straggler_delay and are overtaken.
  uint32_t straggler_per_million = 0;
  Micros straggler_delay = 100 * kMillisecond;
};

// Returns how long a message takes. `last_due` is when the link's last message
// that keeps its order arrives, and is updated.
inline Micros DrawDelay(const NetworkOptions& options, SeededRandom& random,
                        Micros now, Micros& last_due) {
  const Micros delay = random.Between(options.min_delay, options.max_delay);
  if (random.Chance(options.straggler_per_million)) {
    return delay + random.Between(0, options.straggler_delay);
  }
  last_due = std::max(last_due, now + delay);
  return last_due - now;
}

}  // namespace quorate::simulation

#endif  // QUORATE_TESTS_SIMULATION_COMMON_LINKS_H_
