// Asks a simulated ensemble for a write, as a client would, without changing
// its run.

#ifndef QUORATE_TESTS_SCENARIOS_PLAYER_TRIAL_WRITE_H_
#define QUORATE_TESTS_SCENARIOS_PLAYER_TRIAL_WRITE_H_

#include <optional>

#include "absl/functional/function_ref.h"
#include "tests/simulation/common/event_queue.h"
#include "tests/simulation/core/cluster.h"

namespace quorate::scenarios {

// Returns how long a write would take from now on, with every fault left in
// force, or nothing if none is acknowledged within `timeout`. The client keeps
// offering its write to each running member that `is_asked` selects.
//
// It writes to a copy of the cluster in a child process, so no other thread may
// run. Call it only between two events of the simulation.
std::optional<simulation::Micros> TimeOfTrialWrite(
    simulation::Cluster& cluster, simulation::Micros timeout,
    absl::FunctionRef<bool(int member)> is_asked);

}  // namespace quorate::scenarios

#endif  // QUORATE_TESTS_SCENARIOS_PLAYER_TRIAL_WRITE_H_
