// Joiner: asks an ensemble to admit a member that has an empty disk (rule 2).

#ifndef QUORATE_COORD_CONSENSUS_MEMBERSHIP_JOINER_H_
#define QUORATE_COORD_CONSENSUS_MEMBERSHIP_JOINER_H_

#include <string>

#include "coord/consensus/actions.h"
#include "coord/consensus/core.h"
#include "coord/consensus/membership/bootstrap.h"
#include "coord/consensus/message.h"
#include "coord/consensus/roles.h"

namespace quorate::consensus {

// Made for one input. What it remembers is in the role Joining.
class Joiner {
 public:
  Joiner(const Core& core, CoreActions& actions, Joining& joining)
      : core_(core), actions_(actions), joining_(joining) {}

  void Tick();
  // A member of an ensemble has sent any message to this address.
  void OnCall(const Envelope& envelope);
  void OnReply(const Envelope& envelope, const JoinReply& reply);

 private:
  bool HasOwnList() const;
  void AskWhichEnsemble();
  std::string NextAddress();

  const Core& core_;
  CoreActions& actions_;
  Joining& joining_;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_MEMBERSHIP_JOINER_H_
