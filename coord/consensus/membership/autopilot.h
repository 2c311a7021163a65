// Autopilot: which change of membership a leader makes by itself, if any.
//
// A voter whose machine has returned empty is always replaced by its stand-in
// (lost_disk.h). If the voter's disk returns first, the stand-in is removed.
//
// The rest is off unless the limits ask for it. With auto_remove_dead, the
// voter that has been dead for the longest time is replaced, in one change, by
// the learner that has been fit for the longest time. With auto_promote that
// learner is promoted, unless it is needed as a replacement. An observer is
// never chosen.
//
// This only proposes. The proposal passes the same admission as an operator's
// change, which asks more of it: no growth from one voter to two (rule 14), and
// no removal without a replacement (rule 17). Both could lose a quorum that
// doing nothing would have kept.

#ifndef QUORATE_COORD_CONSENSUS_MEMBERSHIP_AUTOPILOT_H_
#define QUORATE_COORD_CONSENSUS_MEMBERSHIP_AUTOPILOT_H_

#include <cstdint>
#include <optional>

#include "coord/consensus/membership/admission.h"
#include "coord/consensus/membership/configuration.h"

namespace quorate::consensus {

// The change to make next, with this id and on the present version; nothing if
// there is nothing to do. Admission may refuse it, and then says why it waits.
// REQUIRES: `change_id` is not 0.
std::optional<MembershipChange> ChooseAutomaticChange(
    const AdmissionFacts& facts, uint64_t change_id);

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_MEMBERSHIP_AUTOPILOT_H_
