// A stop that lasts across restarts, until an operator lifts it.

#ifndef QUORATE_COORD_CONSENSUS_LIFE_CYCLE_DURABLE_STOP_H_
#define QUORATE_COORD_CONSENSUS_LIFE_CYCLE_DURABLE_STOP_H_

#include <string>

#include "coord/consensus/log/durable_state.h"
#include "coord/consensus/membership/rule.h"
#include "coord/consensus/state/core_state.h"

namespace quorate::consensus {

void StopDurably(CoreState& state, StopCause cause, const std::string& reason);

// Returns the reason that StopDurably() has stored.
Refusal StoredRefusal(const HardState& hard_state);

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_LIFE_CYCLE_DURABLE_STOP_H_
