// Lost disks: how a machine that returns empty gets back in (rules 4 and 5).
//
// It is refused under its old id, takes a new one (coord/base/lineage.h), and
// joins as a learner at its old address. The voter that it used to be stays in
// the configuration, marked as displaced, until the leader replaces it by that
// stand-in (autopilot.h). It is still called there, in case its disk reappears.

#ifndef QUORATE_COORD_CONSENSUS_LIFE_CYCLE_LOST_DISK_H_
#define QUORATE_COORD_CONSENSUS_LIFE_CYCLE_LOST_DISK_H_

#include <optional>
#include <string>

#include "coord/base/ids.h"
#include "coord/consensus/membership/admission.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/consensus/membership/rule.h"
#include "coord/consensus/state/message.h"

namespace quorate::consensus {

// If the sender of `envelope` has taken the place of a member's lost disk and
// cannot keep its id, returns the refusal that makes it take a new one.
std::optional<Refusal> RefuseLostDisk(const Configuration& configuration,
                                      const Envelope& envelope);
// The same for an empty founder whose list of founders is that of a rescued or
// restored ensemble.
Refusal RefuseFounderOfSuccessor(const Configuration& configuration,
                                 MemberId founder);
// Returns the refusal for the removed member `id` at `address`. If a later
// member has that address, the machine still belongs to the ensemble and has
// only got an earlier disk back, so it needs a new id too.
Refusal RefuseRemoved(const Configuration& configuration, MemberId id,
                      const std::string& address);
// Whether `refusal` asks for a new id.
bool NeedsNewId(const Refusal& refusal);

// Whether `envelope` is meant for a member that the machine with this hard
// state is, or was before it lost a disk.
bool IsForSameMachine(const Envelope& envelope, const HardState& state);

// Lets the newcomer in `change` have the address of a member that has been
// silent for long enough. A learner there is removed; a voter is displaced.
void DisplaceSilentMember(const AdmissionFacts& facts,
                          MembershipChange& change);

// If the ensemble has lost a voter's machine and dead learners take all places,
// removes the one that has been silent longest in the same change.
void MakeRoomForHealing(const AdmissionFacts& facts, MembershipChange& change);

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_LIFE_CYCLE_LOST_DISK_H_
