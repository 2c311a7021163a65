// Whether a member is still on its way back to voting after a lost disk
// (lost_disk.h). Health checks must not call its machine done until then.

#ifndef QUORATE_COORD_CONSENSUS_MEMBERSHIP_STAND_IN_H_
#define QUORATE_COORD_CONSENSUS_MEMBERSHIP_STAND_IN_H_

#include "coord/base/ids.h"
#include "coord/consensus/core.h"

namespace quorate::consensus {

// Returns the lost voter that this member has yet to replace; none if there is
// none. That voter counts until the configuration without it is committed.
MemberId StandsInFor(const Core& core);

// Whether this member stands in for a voter, or is empty and cannot know yet
// whether it will. A founder knows that once it has listened in vain.
bool MayBeHealing(const Core& core);

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_MEMBERSHIP_STAND_IN_H_
