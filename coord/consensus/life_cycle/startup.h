// The start of a member: what it recovers, and which role it begins in.

#ifndef QUORATE_COORD_CONSENSUS_LIFE_CYCLE_STARTUP_H_
#define QUORATE_COORD_CONSENSUS_LIFE_CYCLE_STARTUP_H_

#include <vector>

#include "coord/consensus/log/record.h"
#include "coord/consensus/state/core_state.h"

namespace quorate::consensus {

// Recovers the log from `records`. Then lets the member follow, found or join,
// or stops it if its disk contradicts itself or the options.
void StartMember(CoreState& state, std::vector<Record> records);

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_LIFE_CYCLE_STARTUP_H_
