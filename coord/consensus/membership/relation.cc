#include "coord/consensus/membership/relation.h"

#include <algorithm>
#include <tuple>

#include "coord/consensus/guard.h"

namespace quorate::consensus {

Relation RelationOf(EnsembleId other, const Standing& theirs, EnsembleId own,
                    const Standing& ours) {
  if (On(Guard::kSuccessorWins)) {
    if (std::ranges::count(theirs.replaced, own) > 0)
      return Relation::kSuccessor;
    if (std::ranges::count(ours.replaced, other) > 0)
      return Relation::kPredecessor;
  }
  const bool has_same_founders =
      ours.founders_hash != 0 && ours.founders_hash == theirs.founders_hash;
  if (!has_same_founders && On(Guard::kOnlyRelatedStop)) {
    return Relation::kUnrelated;
  }
  return std::tuple(theirs.version, other) > std::tuple(ours.version, own)
             ? Relation::kSenior
             : Relation::kJunior;
}

}  // namespace quorate::consensus
