// JoinHandler: the leader's answer to a JoinRequest (PROTOCOL.md, 4.9).

#ifndef QUORATE_COORD_CONSENSUS_LEADER_JOIN_HANDLER_H_
#define QUORATE_COORD_CONSENSUS_LEADER_JOIN_HANDLER_H_

#include "coord/consensus/actions.h"
#include "coord/consensus/core.h"
#include "coord/consensus/message.h"
#include "coord/consensus/roles.h"

namespace quorate::consensus {

class JoinHandler {
 public:
  JoinHandler(const Core& core, CoreActions& actions, Leader& leader)
      : core_(core), actions_(actions), leader_(leader) {}

  JoinReply Answer(const Envelope& envelope, const Profile& profile);
  // Answers the joiners whose admission is now committed. One that misses this
  // asks again.
  void NotifyAdmitted();

 private:
  // Returns the refusal, if there is one.
  Refusal AddLearner(const Envelope& envelope, const Profile& profile);

  const Core& core_;
  CoreActions& actions_;
  Leader& leader_;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_LEADER_JOIN_HANDLER_H_
