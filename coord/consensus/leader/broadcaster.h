// Broadcaster: sends records and heartbeats, and commits what a quorum has
// acknowledged (PROTOCOL.md, 4.4).

#ifndef QUORATE_COORD_CONSENSUS_LEADER_BROADCASTER_H_
#define QUORATE_COORD_CONSENSUS_LEADER_BROADCASTER_H_

#include "coord/consensus/state/core_state.h"
#include "coord/consensus/state/leader/progress.h"
#include "coord/consensus/state/roles.h"

namespace quorate::consensus {

class Broadcaster {
 public:
  Broadcaster(CoreState& state, Leader& leader)
      : state_(state), leader_(leader) {}

  // Sends each member what it lacks, as far as flow control allows.
  void SendRecords();
  void SendHeartbeats();
  // Returns whether the commit point has moved.
  bool AdvanceCommit();

 private:
  void SendRecordsTo(Progress& peer);
  bool MaySendRecords(const Progress& peer) const;
  // Returns false if the member has all records, or too many are in flight.
  bool SendNextBatch(Progress& peer);
  void Send(Progress& peer, Proposals proposals);

  CoreState& state_;
  Leader& leader_;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_LEADER_BROADCASTER_H_
