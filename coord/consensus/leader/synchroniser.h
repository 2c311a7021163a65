// Synchroniser: finds the last record that a member shares with its leader, and
// excludes a member that has lost what it acknowledged (PROTOCOL.md, 4.3).

#ifndef QUORATE_COORD_CONSENSUS_LEADER_SYNCHRONISER_H_
#define QUORATE_COORD_CONSENSUS_LEADER_SYNCHRONISER_H_

#include "coord/base/zxid.h"
#include "coord/consensus/state/core_state.h"
#include "coord/consensus/state/leader/progress.h"
#include "coord/consensus/state/message.h"

namespace quorate::consensus {

class Synchroniser {
 public:
  Synchroniser(CoreState& state) : state_(state) {}

  void AskHistory(Progress& peer);
  // The member has the records up to `received`, and those that were sent after
  // it were lost.
  void OnRecordsLost(Progress& peer, Zxid received);
  // Repeats the same request, because the answer may still be in flight.
  void AskHistoryAgain(Progress& peer);
  // Returns true if only a snapshot can help the member.
  bool OnHistoryReply(Progress& peer, const HistoryReply& reply);

  // Repeats the refusal of a member that is shunned.
  void NotifyShunned(const Progress& peer);
  // A shunned member gets no records. So if it has what it acknowledged, an
  // operator has put the right disk back.
  static void EndShunning(Progress& peer, const HistoryReply& reply);

 private:
  void SendRequest(const Progress& peer);
  void Shun(Progress& peer, Zxid found);

  CoreState& state_;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_LEADER_SYNCHRONISER_H_
