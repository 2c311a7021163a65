// Helpers with which both simulators draw their options from a seed.

#ifndef QUORATE_TESTS_SIMULATION_COMMON_DRAW_H_
#define QUORATE_TESTS_SIMULATION_COMMON_DRAW_H_

#include <cstdint>

#include "coord/base/seeded_random.h"
#include "tests/simulation/common/event_queue.h"

namespace quorate::simulation {

// Draws `yes` so many times in a hundred, else `no`.
template <typename T>
T Sometimes(SeededRandom& random, int percent, T yes, T no) {
  return random.Below(100) < static_cast<uint64_t>(percent) ? yes : no;
}

// A mean time from [low, high], or never, for the rest of the percentage.
inline Micros Rate(SeededRandom& random, int percent, Micros low, Micros high) {
  const Micros rate = random.Between(low, high);
  return Sometimes<Micros>(random, percent, rate, 0);
}

}  // namespace quorate::simulation

#endif  // QUORATE_TESTS_SIMULATION_COMMON_DRAW_H_
