// CanStop: may a member be taken down for a while, without a change of the
// membership? What a rolling restart asks before each of its steps.
//
// It stands beside admission and looks at the same facts. A voter may go if
// the others can go on without it: counting it as down, the voters that are in
// contact and lack no more than rule 12 lets a learner lack hold a quorum of
// the configuration, of each side by itself. One that is far behind counts as
// down, too: with it alone, commits would stand still until it had caught up.
// So does one whose disk hangs or whose link loses records, even if it lacks
// little.
// An ensemble of one or two voters has nobody to spare.
//
// The answer holds for this member alone, and is not remembered: a question is
// no order, and a leader cannot tell who asks out of curiosity. Whoever stops
// members at the same time has to agree with the others.
//
// A learner may always go: no quorum counts it. Stopping it costs only its own
// time: its clock of rule 13 starts again, and so does a snapshot on its way.

#ifndef QUORATE_COORD_CONSENSUS_MEMBERSHIP_CAN_STOP_H_
#define QUORATE_COORD_CONSENSUS_MEMBERSHIP_CAN_STOP_H_

#include <optional>
#include <set>
#include <utility>

#include "coord/base/ids.h"
#include "coord/consensus/membership/admission.h"
#include "coord/consensus/membership/rule.h"

namespace quorate::consensus {

// Whether a member does its job. Stops and removals count only on fit voters.
enum class Fitness { kFit, kSilent, kDiskHung, kLinkStuck, kLagging };
Fitness FitnessOf(const MemberFacts& member, const AdmissionFacts& facts);

// Nothing: it is safe now. Else the rule in the way: 8 (the leader is not
// settled), 7 (a change is under way) or 15 (the others are no quorum), with
// the numbers; retry_after_ms is there if time alone may help.
// REQUIRES: `id` is a member of `facts.configuration`.
std::optional<Refusal> CheckCanStop(MemberId id, const AdmissionFacts& facts);

// Refuses, under rule 15, if no other fit voter reaches a quorum without the
// leader. `cut_links` are the pairs that cannot connect, the lower id first.
std::optional<Refusal> CheckOthersCanElect(
    const AdmissionFacts& facts,
    const std::set<std::pair<MemberId, MemberId>>& cut_links);

// The same for links that are not known to work, as just after a restart.
std::optional<Refusal> CheckOthersAreConnected(
    const AdmissionFacts& facts,
    const std::set<std::pair<MemberId, MemberId>>& unconfirmed_links);

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_MEMBERSHIP_CAN_STOP_H_
