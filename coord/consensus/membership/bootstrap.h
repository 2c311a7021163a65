// What founding (founder.h) and joining (joiner.h) share.

#ifndef QUORATE_COORD_CONSENSUS_MEMBERSHIP_BOOTSTRAP_H_
#define QUORATE_COORD_CONSENSUS_MEMBERSHIP_BOOTSTRAP_H_

#include <cstdint>

#include "coord/base/ids.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/consensus/membership/rule.h"

namespace quorate::consensus {

// The answer to a member that was removed.
Refusal WasRemovedRefusal(const Configuration& configuration, MemberId id);
// The answer to another data directory under the id of `known`.
Refusal OtherIncarnation(const Member& known);

// 1 if this data directory can never belong under its id, as that is another
// directory's, or was removed: the number of the event that tells of it. A
// wiped disk is told so. (Rule 5 also guards addresses, which may become free;
// what admission says of those comes with numbers.)
inline uint64_t IsFinal(const Refusal& refusal) {
  if (refusal.retry_after_ms.has_value()) return 0;
  if (refusal.rule == Rule::kIncarnation) return 1;
  return refusal.rule == Rule::kNoResurrection && refusal.numbers.empty() ? 1
                                                                          : 0;
}

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_MEMBERSHIP_BOOTSTRAP_H_
