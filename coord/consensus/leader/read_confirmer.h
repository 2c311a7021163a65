// ReadConfirmer: the leader's side of linearizable reads (PROTOCOL.md, 4.5).

#ifndef QUORATE_COORD_CONSENSUS_LEADER_READ_CONFIRMER_H_
#define QUORATE_COORD_CONSENSUS_LEADER_READ_CONFIRMER_H_

#include <cstdint>

#include "coord/base/ids.h"
#include "coord/consensus/actions.h"
#include "coord/consensus/core.h"
#include "coord/consensus/read_queue.h"
#include "coord/consensus/roles.h"

namespace quorate::consensus {

class ReadConfirmer {
 public:
  ReadConfirmer(const Core& core, CoreActions& actions, Leader& leader)
      : core_(core), actions_(actions), leader_(leader) {}

  // `from` is the follower that has asked, or none for the leader itself.
  void Add(MemberId from, uint64_t token);
  // Answers the reads that are ready, and starts a round if others wait for
  // one. Rounds may overlap. Every heartbeat repeats the newest one, in case
  // its answers were lost.
  void Flush();
  void StartRound();
  // Fails the leader's own reads. Followers give up by themselves.
  void FailAll();

 private:
  bool IsConfirmed(const ReadQueue::Read& read) const;
  // Returns false if the read must wait.
  bool TryAnswer(const ReadQueue::Read& read);

  const Core& core_;
  CoreActions& actions_;
  Leader& leader_;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_LEADER_READ_CONFIRMER_H_
