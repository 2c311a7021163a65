// SuccessorCheck: keeps a restored or rescued member from serving beside
// another ensemble (rule 23).
//
// Such a member is a quorum by itself, and its configuration lists no other
// address. So it asks the addresses in its flags, and listens for
// Options::listen_ms before it serves for the first time. Every later leader of
// that ensemble goes on asking. ConflictHandler judges the answers.

#ifndef QUORATE_COORD_CONSENSUS_LIFE_CYCLE_SUCCESSOR_CHECK_H_
#define QUORATE_COORD_CONSENSUS_LIFE_CYCLE_SUCCESSOR_CHECK_H_

#include "coord/consensus/state/core_state.h"

namespace quorate::consensus {

// Whether the member was restored or rescued, and has not led since.
bool IsUnservedSuccessor(const CoreState& state);

class SuccessorCheck {
 public:
  explicit SuccessorCheck(CoreState& state) : state_(state) {}

  bool AllowsCampaign() const;
  void Tick();

 private:
  CoreState& state_;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_LIFE_CYCLE_SUCCESSOR_CHECK_H_
