#include "coord/consensus/life_cycle/relation.h"

#include <algorithm>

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
  const bool have_replaced_the_same =
      std::ranges::find_first_of(ours.replaced, theirs.replaced) !=
      ours.replaced.end();
  const bool are_copies_of_the_same =
      !ours.parent.IsNone() && ours.parent == theirs.parent &&
      ours.replaced.empty() && theirs.replaced.empty();
  return has_same_founders || have_replaced_the_same ||
                 are_copies_of_the_same || !On(Guard::kOnlyRelatedStop)
             ? Relation::kRival
             : Relation::kUnrelated;
}

}  // namespace quorate::consensus
