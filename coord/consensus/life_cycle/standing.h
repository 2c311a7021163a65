// What a member reports about itself and its ensemble in its messages.

#ifndef QUORATE_COORD_CONSENSUS_LIFE_CYCLE_STANDING_H_
#define QUORATE_COORD_CONSENSUS_LIFE_CYCLE_STANDING_H_

#include "coord/consensus/state/core_state.h"
#include "coord/consensus/state/message.h"

namespace quorate::consensus {

Profile ProfileOf(const CoreState& state);
Standing StandingOf(const CoreState& state);

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_LIFE_CYCLE_STANDING_H_
