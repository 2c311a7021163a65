// Runs tests/simulation/common/reprovisioning.h on whole members.

#ifndef QUORATE_TESTS_SIMULATION_MEMBER_REPROVISIONING_H_
#define QUORATE_TESTS_SIMULATION_MEMBER_REPROVISIONING_H_

#include "tests/simulation/member/ensemble.h"

namespace quorate::simulation {

// Call it after the history has been judged, because a lost majority ends it.
// REQUIRES: the ensemble has a leader.
void RunReprovisioning(Ensemble& ensemble);

}  // namespace quorate::simulation

#endif  // QUORATE_TESTS_SIMULATION_MEMBER_REPROVISIONING_H_
