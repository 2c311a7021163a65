// Helpers with which both simulators draw their options from a seed.

#ifndef QUORATE_TESTS_SIMULATION_COMMON_DRAW_H_
#define QUORATE_TESTS_SIMULATION_COMMON_DRAW_H_

#include <algorithm>
#include <cstdint>
#include <string>

#include "absl/strings/str_format.h"
#include "absl/types/span.h"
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

// From a stream of its own, so that everything else is drawn as without it.
// A template, because the simulators link different builds of the core.
template <typename Limits>
void DrawAutopilot(uint64_t seed, Limits& limits) {
  SeededRandom random(seed ^ 0x6175'746f'7069'6c6fu);
  limits.auto_promote = random.Below(4) == 0;
  limits.auto_remove_dead = random.Below(4) == 0;
  if (limits.auto_remove_dead) {
    limits.dead_ms = std::max(limits.dead_ms, limits.stabilisation_ms);
  }
}

struct FaultRate {
  const char* name;
  Micros mean;
};

// Returns one line that lists the kinds of fault that occur.
inline std::string DescribeRates(absl::Span<const FaultRate> kinds) {
  std::string text = "mean seconds between faults:";
  for (const FaultRate& kind : kinds) {
    if (kind.mean == 0) continue;
    absl::StrAppendFormat(&text, " %s %.1f;", kind.name,
                          static_cast<double>(kind.mean) / kSecond);
  }
  return text + "\n";
}

}  // namespace quorate::simulation

#endif  // QUORATE_TESTS_SIMULATION_COMMON_DRAW_H_
