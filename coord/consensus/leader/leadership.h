// Leadership: takes a leader's ticks and messages, and passes them to the other
// classes of this folder. All of them keep their state in the role Leader.

#ifndef QUORATE_COORD_CONSENSUS_LEADER_LEADERSHIP_H_
#define QUORATE_COORD_CONSENSUS_LEADER_LEADERSHIP_H_

#include "coord/base/zxid.h"
#include "coord/consensus/actions.h"
#include "coord/consensus/core.h"
#include "coord/consensus/message.h"
#include "coord/consensus/progress.h"
#include "coord/consensus/roles.h"

namespace quorate::consensus {

class Leadership {
 public:
  Leadership(const Core& core, CoreActions& actions, Leader& leader)
      : core_(core), actions_(actions), leader_(leader) {}

  // May end the role.
  void Tick();
  // Sends what the inputs since the last output have made due.
  void Flush();
  // Makes the leader's peers those of the newest configuration.
  void OnConfiguration();
  // Commits what a quorum has acknowledged.
  void AdvanceCommit();

  void Handle(const Envelope& envelope, const HistoryReply& reply);
  void Handle(const Envelope& envelope, const Ack& ack);
  void Handle(const Envelope& envelope, const HeartbeatAck& ack);
  void Handle(const Envelope& envelope, const SnapshotAck& ack);
  void Handle(const Envelope& envelope, const ReadRequest& request);
  // May end the role.
  void Handle(const Envelope& envelope, const StaleEpoch& stale);

 private:
  // Returns one of the other classes of this folder.
  template <typename Part>
  Part Use() {
    return Part(core_, actions_, leader_);
  }
  // Returns the sender and counts it as heard, if it is a member and answers
  // this epoch. Otherwise returns nullptr.
  Progress* PeerOf(const Envelope& envelope, Epoch answered);
  void TickPeer(Progress& peer);
  void TakeAck(Progress& peer, Zxid acked);
  void ResolveDoubt();

  const Core& core_;
  CoreActions& actions_;
  Leader& leader_;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_LEADER_LEADERSHIP_H_
