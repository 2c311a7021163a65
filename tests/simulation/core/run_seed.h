// RunSeed: one seed of the swarm from beginning to end.

#ifndef QUORATE_TESTS_SIMULATION_CORE_RUN_SEED_H_
#define QUORATE_TESTS_SIMULATION_CORE_RUN_SEED_H_

#include <cstdint>
#include <vector>

#include "tests/simulation/common/trace.h"
#include "tests/simulation/core/checks/check.h"
#include "tests/simulation/core/statistics.h"
#include "tests/simulation/core/swarm_options.h"

namespace quorate::simulation {

struct SeedResult {
  uint64_t fingerprint = 0;
  Statistics statistics;
  std::vector<Violation> violations;  // the run ends soon after the first
};

// Founds an ensemble, lets everything in `options` happen to it for the safety
// phase, then runs the liveness phase. `sink`: nullptr for no trace.
SeedResult RunSeed(const SwarmOptions& options, Trace::Sink sink);

}  // namespace quorate::simulation

#endif  // QUORATE_TESTS_SIMULATION_CORE_RUN_SEED_H_
