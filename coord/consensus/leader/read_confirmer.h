// ReadConfirmer: the leader's side of linearizable reads (PROTOCOL.md, 4.5).

#ifndef QUORATE_COORD_CONSENSUS_LEADER_READ_CONFIRMER_H_
#define QUORATE_COORD_CONSENSUS_LEADER_READ_CONFIRMER_H_

#include <cstdint>

#include "coord/base/ids.h"
#include "coord/consensus/state/core_state.h"
#include "coord/consensus/state/leader/read_queue.h"
#include "coord/consensus/state/roles.h"

namespace quorate::consensus {

class ReadConfirmer {
 public:
  ReadConfirmer(CoreState& state, Leader& leader)
      : state_(state), leader_(leader) {}

  // `from` is the follower that has asked, or none for the leader itself.
  void Add(MemberId from, uint64_t token);
  // Answers the reads that are ready, and starts a round if others wait for
  // one. Rounds may overlap. Every heartbeat repeats the newest one, in case
  // its answers were lost.
  void Flush();
  void StartRound();

 private:
  bool IsConfirmed(const ReadQueue::Read& read) const;
  // Returns false if the read must wait.
  bool TryAnswer(const ReadQueue::Read& read);

  CoreState& state_;
  Leader& leader_;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_LEADER_READ_CONFIRMER_H_
