// Following: takes a leader's records, acknowledges them once they are durable,
// and commits as far as the leader allows (PROTOCOL.md, 4.3 and 4.4).

#ifndef QUORATE_COORD_CONSENSUS_FOLLOWER_FOLLOWING_H_
#define QUORATE_COORD_CONSENSUS_FOLLOWER_FOLLOWING_H_

#include <cstdint>

#include "coord/base/zxid.h"
#include "coord/consensus/log/epoch_history.h"
#include "coord/consensus/state/core_state.h"
#include "coord/consensus/state/message.h"
#include "coord/consensus/state/roles.h"

namespace quorate::consensus {

// Made for one input. What it remembers is in the role Follower.
class Following {
 public:
  explicit Following(CoreState& state) : state_(state) {}

  // A member in any role takes these, and follows their sender if it may.
  void OnHistoryRequest(const Envelope& envelope,
                        const HistoryRequest& request);
  void OnProposals(const Envelope& envelope, const Proposals& proposals);
  void OnHeartbeat(const Envelope& envelope, const Heartbeat& heartbeat);
  void OnSnapshotChunk(const Envelope& envelope, const SnapshotChunk& chunk);

  // These two require that the role is Follower.
  // More of the log has become durable.
  void OnPersisted();
  // See Core::HoldAcks().
  void HoldAcks(bool hold);

 private:
  enum class Fit : uint8_t { kFits, kGap, kContradicts };

  Follower& follower() const { return *state_.As<Follower>(); }
  // These three return false if the message is to be ignored.
  bool FollowSender(const Envelope& envelope, Epoch epoch);
  bool FollowNewLeader(const Envelope& envelope, Epoch epoch);
  bool CompareHistory(const Envelope& envelope, Epoch epoch,
                      const EpochHistory& theirs);
  void SendHistory(uint64_t ask);
  Fit AcceptRecords(const Proposals& proposals);
  // Removes this member's records after `zxid`, where the leader has others.
  Fit TruncateAfter(Zxid zxid);
  void FollowCommit(Zxid commit);
  void TakeOffer();
  Zxid AckZxid() const;
  void SendAck();

  CoreState& state_;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_FOLLOWER_FOLLOWING_H_
