// How a member follows that believes its own list of members. This exists only
// to show the outage; see static_membership.h.

#ifndef QUORATE_COORD_CONSENSUS_FOLLOWER_UNSAFE_FOLLOWING_H_
#define QUORATE_COORD_CONSENSUS_FOLLOWER_UNSAFE_FOLLOWING_H_

#include <cstdint>

#include "coord/base/ids.h"
#include "coord/base/zxid.h"
#include "coord/consensus/state/core_state.h"
#include "coord/consensus/state/message.h"

namespace quorate::consensus {

// If it may not yet, this asks the other members which epoch they have
// accepted.
bool MayFollowUnsafely(CoreState& state, MemberId sender, Epoch epoch);

// Returns the answer to a HistoryRequest, without what cannot be truncated.
HistoryReply HistoryAboveFloor(const CoreState& state, uint64_t ask);

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_FOLLOWER_UNSAFE_FOLLOWING_H_
