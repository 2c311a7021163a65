// Carries out coordd's plans (coord/start/plan) on a member of a Cluster. Its
// disk has no files, so data that is set aside is gone.

#ifndef QUORATE_TESTS_SIMULATION_CORE_PLANNED_START_H_
#define QUORATE_TESTS_SIMULATION_CORE_PLANNED_START_H_

#include "coord/start/plan/restart_plan.h"
#include "tests/simulation/core/cluster.h"

namespace quorate::simulation {

// Returns whether the member runs. REQUIRES: it is down.
bool StartByPlan(Cluster& cluster, int index,
                 const start::Restart& restart = {});

// Returns false, and does nothing, unless the member has stopped and
// PlanRestart() starts it again.
bool RestartByPlan(Cluster& cluster, int index, start::OperatorOrder order);

}  // namespace quorate::simulation

#endif  // QUORATE_TESTS_SIMULATION_CORE_PLANNED_START_H_
