// What founding (founder.h) and joining (joiner.h) share.

#ifndef QUORATE_COORD_CONSENSUS_LIFE_CYCLE_BOOTSTRAP_H_
#define QUORATE_COORD_CONSENSUS_LIFE_CYCLE_BOOTSTRAP_H_

#include <cstdint>

#include "coord/base/ids.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/consensus/membership/rule.h"
#include "coord/consensus/state/core_state.h"

namespace quorate::consensus {

// Ends the role: the empty member now belongs to `ensemble`.
void EnterEnsemble(CoreState& state, EnsembleId ensemble);

// The answer to a member that was removed.
Refusal WasRemovedRefusal(const Configuration& configuration, MemberId id);
// The answer to another data directory under the id of `known`.
Refusal OtherIncarnation(const Member& known);

// Whether this data directory can never be admitted under its id, because that
// id belongs to another directory or was removed. Rule 5 also guards addresses,
// which may become free; those refusals come with numbers.
inline bool IsFinal(const Refusal& refusal) {
  if (refusal.retry_after_ms.has_value()) return false;
  return refusal.rule == Rule::kIncarnation ||
         (refusal.rule == Rule::kNoResurrection && refusal.numbers.empty());
}

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_LIFE_CYCLE_BOOTSTRAP_H_
