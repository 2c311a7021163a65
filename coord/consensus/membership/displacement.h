// A voter is displaced when a newcomer has taken its address. It stays in the
// configuration under an alias of that address until the newcomer replaces it.

#ifndef QUORATE_COORD_CONSENSUS_MEMBERSHIP_DISPLACEMENT_H_
#define QUORATE_COORD_CONSENSUS_MEMBERSHIP_DISPLACEMENT_H_

#include <string>

#include "absl/strings/string_view.h"
#include "coord/consensus/membership/configuration.h"

namespace quorate::consensus {

// Returns `address` with a zero before its port: "a:07400" for "a:7400". That
// marks a displaced voter, and still leads to its machine.
std::string AliasOf(absl::string_view address);
// Returns the address that `address` is an alias of, or `address` itself.
std::string WithoutAlias(absl::string_view address);

// Whether a voter has `address`. A newcomer there needs no place among the
// learners (rule 16).
bool IsAddressOfVoter(const Configuration& configuration,
                      const std::string& address);

// Returns the voter whose address `member` has taken; nullptr if there is none.
const Member* DisplacedVoter(const Configuration& configuration,
                             const Member& member);

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_MEMBERSHIP_DISPLACEMENT_H_
