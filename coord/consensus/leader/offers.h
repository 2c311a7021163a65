// Offers: lets a follower commit without waiting for the leader to hear its
// acknowledgement (PROTOCOL.md, 4.4).
//
// The offer to a follower is what the leader would commit if that follower had
// acknowledged all that it was sent. The follower commits that far once it has
// synced, so it neither counts nor needs to know the configuration.

#ifndef QUORATE_COORD_CONSENSUS_LEADER_OFFERS_H_
#define QUORATE_COORD_CONSENSUS_LEADER_OFFERS_H_

#include <cstdint>

#include "coord/base/zxid.h"
#include "coord/consensus/state/core_state.h"
#include "coord/consensus/state/leader/progress.h"
#include "coord/consensus/state/roles.h"

namespace quorate::consensus {

// Returns a higher offer than the last one to `peer`, or none. REQUIRES: `peer`
// is streaming.
Zxid NextOffer(const CoreState& state, const Leader& leader,
               const Progress& peer);

// Returns the highest offer so far; none if there was none.
Zxid HighestOffer(const Leader& leader);

// Returns how far any follower can have committed by itself before read round
// `round` began, when the highest offer was `offered`.
Zxid MostCommittedByOffer(const Leader& leader, Zxid offered, uint64_t round);

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_LEADER_OFFERS_H_
