// Readiness: whether a machine that is meant to vote does so yet. An operator
// who replaces machines goes on to the next one when the checks pass, so they
// must not pass before that.

#ifndef QUORATE_COORD_CONSENSUS_MEMBERSHIP_READINESS_H_
#define QUORATE_COORD_CONSENSUS_MEMBERSHIP_READINESS_H_

#include <string>

#include "coord/base/ids.h"
#include "coord/consensus/core.h"

namespace quorate::consensus {

// Returns the lost voter that this member has yet to replace; none if there is
// none. That voter counts until the configuration without it is committed.
MemberId StandsInFor(const Core& core);

// Whether this member is no observer, and either belongs to no configuration
// yet, or is a learner that replaces a lost voter or that its own list names.
bool AwaitsVote(const Core& core);

// `ruok` is also the check of an ordered start. It passes while there is no
// quorum, because the machines that would complete one may wait for it.
bool WithholdsRuok(const Core& core);

// Returns what gives a learner that AwaitsVote() its vote. Empty for any other
// member.
std::string HowToGetVote(const Core& core);

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_MEMBERSHIP_READINESS_H_
