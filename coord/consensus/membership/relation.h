// Relation: whether two ensembles exclude each other, and which one continues
// (rules 3 and 23). No clock takes part in the decision.

#ifndef QUORATE_COORD_CONSENSUS_MEMBERSHIP_RELATION_H_
#define QUORATE_COORD_CONSENSUS_MEMBERSHIP_RELATION_H_

#include <cstdint>

#include "coord/base/ids.h"
#include "coord/consensus/message.h"

namespace quorate::consensus {

// What another ensemble is to this one.
enum class Relation : uint8_t {
  kUnrelated,
  kSuccessor,    // an operator has replaced this ensemble by it
  kPredecessor,  // the reverse
  // These two were founded from the same list of founders. A second founding
  // needs all founders' disks to be gone, so the first ensemble can have a
  // quorum only if its configuration has changed. The one with the higher
  // version is therefore the senior, and at equal versions that with the higher
  // id.
  kSenior,
  kJunior,
};

Relation RelationOf(EnsembleId other, const Standing& theirs, EnsembleId own,
                    const Standing& ours);

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_MEMBERSHIP_RELATION_H_
