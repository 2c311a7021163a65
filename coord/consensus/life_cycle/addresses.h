// The addresses that a member asks when it has no leader to talk to.

#ifndef QUORATE_COORD_CONSENSUS_LIFE_CYCLE_ADDRESSES_H_
#define QUORATE_COORD_CONSENSUS_LIFE_CYCLE_ADDRESSES_H_

#include <set>
#include <string>

#include "coord/consensus/state/core_state.h"

namespace quorate::consensus {

// Returns the other addresses in its flags and its configuration, and those
// from which an ensemble has called it while it was empty.
std::set<std::string> KnownAddresses(const CoreState& state);

// Returns the other addresses of its configuration, or else of its flags, in
// turn. Returns an empty string if there is none.
std::string NextAddress(CoreState& state);

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_LIFE_CYCLE_ADDRESSES_H_
