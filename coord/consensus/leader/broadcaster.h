// Broadcaster: sends records and heartbeats, and commits what a quorum has
// acknowledged (PROTOCOL.md, 4.4).

#ifndef QUORATE_COORD_CONSENSUS_LEADER_BROADCASTER_H_
#define QUORATE_COORD_CONSENSUS_LEADER_BROADCASTER_H_

#include "coord/consensus/actions.h"
#include "coord/consensus/core.h"
#include "coord/consensus/progress.h"
#include "coord/consensus/roles.h"

namespace quorate::consensus {

class Broadcaster {
 public:
  Broadcaster(const Core& core, CoreActions& actions, Leader& leader)
      : core_(core), actions_(actions), leader_(leader) {}

  // Sends each member what it lacks, as far as flow control allows.
  void SendRecords();
  void SendHeartbeats();
  // Returns whether the commit point has moved.
  bool AdvanceCommit();

 private:
  void SendRecordsTo(Progress& peer);
  void Send(Progress& peer, Proposals proposals);

  const Core& core_;
  CoreActions& actions_;
  Leader& leader_;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_LEADER_BROADCASTER_H_
