// SuccessorCheck: keeps a restored or rescued member from serving beside
// another ensemble (rule 23).
//
// Such a member is a quorum by itself, and its configuration lists no other
// address. So it asks the addresses in its flags, and listens for
// Options::listen_ms before it serves for the first time. Every later leader of
// that ensemble goes on asking. ConflictHandler judges the answers.

#ifndef QUORATE_COORD_CONSENSUS_MEMBERSHIP_SUCCESSOR_CHECK_H_
#define QUORATE_COORD_CONSENSUS_MEMBERSHIP_SUCCESSOR_CHECK_H_

#include "coord/consensus/actions.h"
#include "coord/consensus/conflicts.h"
#include "coord/consensus/core.h"

namespace quorate::consensus {

// Whether the member was restored or rescued, and has not led since.
bool IsUnservedSuccessor(const Core& core);

class SuccessorCheck {
 public:
  SuccessorCheck(const Core& core, CoreActions& actions, Conflicts& conflicts)
      : core_(core), actions_(actions), conflicts_(conflicts) {}

  // Call it when a member of an ensemble starts.
  void Start();
  void Tick();
  bool AllowsCampaign() const;

 private:
  const Core& core_;
  CoreActions& actions_;
  Conflicts& conflicts_;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_MEMBERSHIP_SUCCESSOR_CHECK_H_
