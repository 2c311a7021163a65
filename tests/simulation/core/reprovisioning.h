// Runs tests/simulation/common/reprovisioning.h on a cluster of cores.

#ifndef QUORATE_TESTS_SIMULATION_CORE_REPROVISIONING_H_
#define QUORATE_TESTS_SIMULATION_CORE_REPROVISIONING_H_

#include <vector>

#include "tests/simulation/core/member.h"
#include "tests/simulation/core/scene.h"

namespace quorate::simulation {

// `founders` are the flags with which the first members were started.
void RunReprovisioning(Scene& scene, const std::vector<MemberSpec>& founders);

}  // namespace quorate::simulation

#endif  // QUORATE_TESTS_SIMULATION_CORE_REPROVISIONING_H_
