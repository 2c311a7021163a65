// JoinHandler: the leader's answer to a JoinRequest (PROTOCOL.md, 4.9).

#ifndef QUORATE_COORD_CONSENSUS_LEADER_JOIN_HANDLER_H_
#define QUORATE_COORD_CONSENSUS_LEADER_JOIN_HANDLER_H_

#include "coord/consensus/state/core_state.h"
#include "coord/consensus/state/message.h"
#include "coord/consensus/state/roles.h"

namespace quorate::consensus {

class JoinHandler {
 public:
  JoinHandler(CoreState& state, Leader& leader)
      : state_(state), leader_(leader) {}

  JoinReply Answer(const Envelope& envelope, const Profile& profile);
  // Answers the joiners whose admission is now committed. One that misses this
  // asks again.
  void NotifyAdmitted();

 private:
  // Returns the refusal, if there is one.
  Refusal AddLearner(const Envelope& envelope, const Profile& profile);

  CoreState& state_;
  Leader& leader_;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_LEADER_JOIN_HANDLER_H_
