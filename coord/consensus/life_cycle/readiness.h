// Readiness: whether a machine that is meant to vote does so yet. An operator
// who replaces machines goes on to the next one when the checks pass, so they
// must not pass before that.

#ifndef QUORATE_COORD_CONSENSUS_LIFE_CYCLE_READINESS_H_
#define QUORATE_COORD_CONSENSUS_LIFE_CYCLE_READINESS_H_

#include <string>

#include "coord/base/ids.h"
#include "coord/consensus/state/core_state.h"

namespace quorate::consensus {

// Returns what a founder or joiner waits for, in words. Empty for a member.
std::string WaitsFor(const CoreState& state);

// Returns the lost voter that this member has yet to replace; none if there is
// none. That voter counts until the configuration without it is committed.
MemberId StandsInFor(const CoreState& state);

// Whether this member is no observer, and either belongs to no configuration
// yet, or is a learner that replaces a lost voter or that its own list names.
bool AwaitsVote(const CoreState& state);

// `ruok` is also the check of an ordered start. It passes without a vote while
// the machines that would complete a quorum may be waiting for it.
bool WithholdsRuok(const CoreState& state);

// Returns what gives a learner that AwaitsVote() its vote. Empty for any other
// member.
std::string HowToGetVote(const CoreState& state);

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_LIFE_CYCLE_READINESS_H_
