// ReadQueue: a leader's reads that wait for their confirmation.
//
// Read index (Ongaro's thesis, section 6.4): a read is answered from the commit
// point of its arrival, once a quorum has confirmed after its arrival that the
// leader still leads. The reads that arrive between two outputs share a round.

#ifndef QUORATE_COORD_CONSENSUS_STATE_LEADER_READ_QUEUE_H_
#define QUORATE_COORD_CONSENSUS_STATE_LEADER_READ_QUEUE_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <vector>

#include "absl/functional/function_ref.h"
#include "coord/base/ids.h"
#include "coord/base/zxid.h"

namespace quorate::consensus {

class ReadQueue {
 public:
  struct Read {
    MemberId from;       // none: asked at the leader itself
    uint64_t token = 0;  // the driver's token, or the follower's batch
    Zxid zxid;           // commit point at arrival
    Zxid offered = {};   // the highest offer at arrival (leader/offers.h)
    uint64_t round = 0;  // confirmed once a quorum has answered this round
  };

  // Adds a read, to be confirmed by the next round to start.
  void Add(Read read);

  // True if reads wait for a round that has not started.
  bool WantsRound() const;

  // Starts the next round and returns its number, which rides on heartbeats.
  uint64_t StartRound() { return ++round_; }

  // The newest round started; 0: none yet.
  uint64_t round() const { return round_; }

  // Removes each member's reads in the order of their arrival, up to the first
  // one for which `is_answered` returns false.
  void RemoveWhile(absl::FunctionRef<bool(const Read&)> is_answered);

  // Whether `member` has added a read in this epoch.
  bool HasAsked(MemberId member) const { return reads_.contains(member); }

  // Removes and returns all, when leadership ends.
  std::vector<Read> TakeAll();

  size_t size() const;

 private:
  uint64_t round_ = 0;
  std::map<MemberId, std::deque<Read>> reads_;  // each ascending by round
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_STATE_LEADER_READ_QUEUE_H_
