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

// Whether this member is to replace a voter that lost its disk, or is empty and
// cannot know that yet. A founder knows once it has heard no ensemble.
bool MayBeHealing(const Core& core);

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_MEMBERSHIP_STAND_IN_H_
