// SnapshotSender: the leader's side of a snapshot transfer.
//
// There are only a few slots for transfers, and voters get them first.

#ifndef QUORATE_COORD_CONSENSUS_LEADER_SNAPSHOT_SENDER_H_
#define QUORATE_COORD_CONSENSUS_LEADER_SNAPSHOT_SENDER_H_

#include "coord/consensus/actions.h"
#include "coord/consensus/core.h"
#include "coord/consensus/message.h"
#include "coord/consensus/progress.h"
#include "coord/consensus/roles.h"

namespace quorate::consensus {

class SnapshotSender {
 public:
  SnapshotSender(const Core& core, CoreActions& actions, Leader& leader)
      : core_(core), actions_(actions), leader_(leader) {}

  // Starts a transfer, or lets the member wait for a free slot or a snapshot.
  void Start(Progress& peer);
  // Repeats a lost chunk. Frees the slot of a follower that is gone, is too
  // slow, or makes no progress while others wait.
  void Tick(Progress& peer);
  void OnAck(Progress& peer, const SnapshotAck& ack);

  // Whether a member that is being admitted will need a snapshot that the log
  // in memory continues. It can be written in the meantime.
  static bool IsNeededForJoiner(const Core& core, const Leader& leader);

 private:
  bool TakeSlot(const Progress& peer);
  void SendChunks(Progress& peer);
  bool IsInTheWay(const Progress& peer) const;
  bool IsOutgrown(const Progress& peer) const;
  void StartLongestWaiting();

  const Core& core_;
  CoreActions& actions_;
  Leader& leader_;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_LEADER_SNAPSHOT_SENDER_H_
