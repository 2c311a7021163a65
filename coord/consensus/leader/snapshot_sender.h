// SnapshotSender: the leader's side of a snapshot transfer.
//
// There are only a few slots for transfers, and voters get them first.

#ifndef QUORATE_COORD_CONSENSUS_LEADER_SNAPSHOT_SENDER_H_
#define QUORATE_COORD_CONSENSUS_LEADER_SNAPSHOT_SENDER_H_

#include "coord/consensus/state/core_state.h"
#include "coord/consensus/state/leader/progress.h"
#include "coord/consensus/state/message.h"
#include "coord/consensus/state/roles.h"

namespace quorate::consensus {

class SnapshotSender {
 public:
  SnapshotSender(CoreState& state, Leader& leader)
      : state_(state), leader_(leader) {}

  // Starts a transfer, or lets the member wait for a free slot or a snapshot.
  void Start(Progress& peer);
  // Repeats a lost chunk. Frees the slot of a follower that is gone, is too
  // slow, or makes no progress while others wait.
  void Tick(Progress& peer);
  void OnAck(Progress& peer, const SnapshotAck& ack);

 private:
  bool TakeSlot(const Progress& peer);
  void SendChunks(Progress& peer);
  bool IsInTheWay(const Progress& peer) const;
  bool IsOutgrown(const Progress& peer) const;
  void StartLongestWaiting();

  CoreState& state_;
  Leader& leader_;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_LEADER_SNAPSHOT_SENDER_H_
