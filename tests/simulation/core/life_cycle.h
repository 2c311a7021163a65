// Plays a story of tests/simulation/common/life_cycle.h on cores, and then the
// operator of hurried_operator.h.

#ifndef QUORATE_TESTS_SIMULATION_CORE_LIFE_CYCLE_H_
#define QUORATE_TESTS_SIMULATION_CORE_LIFE_CYCLE_H_

#include <cstdint>
#include <string>

#include "tests/simulation/common/trace.h"
#include "tests/simulation/core/checks/check.h"
#include "tests/simulation/core/swarm_options.h"

namespace quorate::simulation {

struct Story {
  std::string name;
  std::string wrong;  // empty if its outcomes hold
  uint64_t fingerprint = 0;
};

// The seed chooses the story, and the options how network and disks behave.
Story PlayLifeCycle(const SwarmOptions& options, Trace::Sink sink);

}  // namespace quorate::simulation

#endif  // QUORATE_TESTS_SIMULATION_CORE_LIFE_CYCLE_H_
