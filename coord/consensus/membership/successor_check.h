// SuccessorCheck: keeps a restored or rescued member from serving beside
// another ensemble (rule 23).
//
// Such a member is a quorum by itself, and its configuration lists no other
// address. So it asks the addresses in its flags, and listens for
// Options::listen_ms before it serves for the first time. Every later leader of
// that ensemble goes on asking. ConflictHandler judges the answers.

#ifndef QUORATE_COORD_CONSENSUS_MEMBERSHIP_SUCCESSOR_CHECK_H_
#define QUORATE_COORD_CONSENSUS_MEMBERSHIP_SUCCESSOR_CHECK_H_

#include <cstdint>

#include "coord/consensus/actions.h"

namespace quorate::consensus {

class Core;

// Whether the member was restored or rescued, and has not led since.
bool IsUnservedSuccessor(const Core& core);

class SuccessorCheck {
 public:
  static bool AllowsCampaign(const Core& core);
  void Tick(const Core& core, CoreActions& actions);

 private:
  int64_t ask_at_ms_ = 0;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_MEMBERSHIP_SUCCESSOR_CHECK_H_
