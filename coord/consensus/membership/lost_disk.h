// Lost disks: how a machine that returns empty gets back in (rules 4 and 5).
//
// It is refused under its old id, takes a new one (coord/base/lineage.h), and
// joins as a learner at its old address. The voter that it used to be stays in
// the configuration until it is replaced, under an alias of that address.

#ifndef QUORATE_COORD_CONSENSUS_MEMBERSHIP_LOST_DISK_H_
#define QUORATE_COORD_CONSENSUS_MEMBERSHIP_LOST_DISK_H_

#include <optional>
#include <string>

#include "absl/strings/string_view.h"
#include "coord/base/ids.h"
#include "coord/consensus/membership/admission.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/consensus/membership/rule.h"
#include "coord/consensus/message.h"

namespace quorate::consensus {

// Returns `address` with a zero before its port: "a:07400" for "a:7400". The
// alias still leads to the machine, in case the old disk reappears, and it
// keeps addresses unique, which older releases require of a configuration.
std::string AliasOf(absl::string_view address);
// Returns the address that `address` is an alias of, or `address` itself.
std::string WithoutAlias(absl::string_view address);

// If the sender of `envelope` has taken the place of a member's lost disk and
// cannot keep its id, returns the refusal that makes it take a new one.
std::optional<Refusal> RefuseLostDisk(const Configuration& configuration,
                                      const Envelope& envelope);
// Whether `refusal` came from RefuseLostDisk().
bool NeedsNewId(const Refusal& refusal);

// Lets the newcomer in `change` have the address of a member that has been
// silent for long enough. A learner there is removed; a voter gets an alias.
void DisplaceSilentMember(const AdmissionFacts& facts,
                          MembershipChange& change);

// Whether a voter has an alias of the address of `learner`.
bool StandsInForVoter(const Configuration& configuration,
                      const Member& learner);

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_MEMBERSHIP_LOST_DISK_H_
