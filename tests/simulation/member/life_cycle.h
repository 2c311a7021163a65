// Plays a story of tests/simulation/common/life_cycle.h on whole members, and
// then the operator of hurried_operator.h.

#ifndef QUORATE_TESTS_SIMULATION_MEMBER_LIFE_CYCLE_H_
#define QUORATE_TESTS_SIMULATION_MEMBER_LIFE_CYCLE_H_

#include "tests/simulation/member/ensemble_options.h"
#include "tests/simulation/member/world.h"

namespace quorate::simulation {

// The story has machines of its own; `world` gets its violation and statistics.
void PlayLifeCycle(const EnsembleOptions& options, EnsembleWorld& world);

}  // namespace quorate::simulation

#endif  // QUORATE_TESTS_SIMULATION_MEMBER_LIFE_CYCLE_H_
