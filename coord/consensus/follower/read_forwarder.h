// ReadForwarder: the follower's side of linearizable reads (PROTOCOL.md, 4.5).

#ifndef QUORATE_COORD_CONSENSUS_FOLLOWER_READ_FORWARDER_H_
#define QUORATE_COORD_CONSENSUS_FOLLOWER_READ_FORWARDER_H_

#include "coord/consensus/state/core_state.h"
#include "coord/consensus/state/message.h"
#include "coord/consensus/state/roles.h"

namespace quorate::consensus {

class ReadForwarder {
 public:
  ReadForwarder(CoreState& state, Follower& follower)
      : state_(state), follower_(follower) {}

  // Asks the leader about all new reads, in one message.
  void Flush();
  // Fails the reads that have waited too long.
  void Tick();
  void OnReply(const Envelope& envelope, const ReadReply& reply);

 private:
  CoreState& state_;
  Follower& follower_;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_FOLLOWER_READ_FORWARDER_H_
