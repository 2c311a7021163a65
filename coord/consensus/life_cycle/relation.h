// Relation: whether two ensembles claim the same place (rules 3 and 23). It
// does not say which of them continues; conflict_handler.h decides that.

#ifndef QUORATE_COORD_CONSENSUS_LIFE_CYCLE_RELATION_H_
#define QUORATE_COORD_CONSENSUS_LIFE_CYCLE_RELATION_H_

#include <cstdint>

#include "coord/base/ids.h"
#include "coord/consensus/state/message.h"

namespace quorate::consensus {

// What another ensemble is to this one.
enum class Relation : uint8_t {
  kUnrelated,
  kSuccessor,    // an operator has replaced this ensemble by it
  kPredecessor,  // the reverse
  // Both come from the same list of founders, both have replaced the same
  // ensemble, or both are copies of the same one.
  kRival,
};

Relation RelationOf(EnsembleId other, const Standing& theirs, EnsembleId own,
                    const Standing& ours);

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_LIFE_CYCLE_RELATION_H_
