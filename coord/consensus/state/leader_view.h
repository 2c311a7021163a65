// LeaderView: what follows from a leader's state. It changes nothing.

#ifndef QUORATE_COORD_CONSENSUS_STATE_LEADER_VIEW_H_
#define QUORATE_COORD_CONSENSUS_STATE_LEADER_VIEW_H_

#include <cstdint>

#include "absl/status/status.h"
#include "coord/base/zxid.h"
#include "coord/consensus/membership/admission.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/consensus/state/core_state.h"
#include "coord/consensus/state/roles.h"

namespace quorate::consensus {

// Whether the member leads with a quorum, or has recently heard a leader that
// is not `candidate`.
bool HearsALeaderOtherThan(const CoreState& state, MemberId candidate);

// Whether the member leads only because its election timeout has grown. Members
// with a shorter one may have elected another leader.
bool IsLeadershipInDoubt(const CoreState& state);

class LeaderView {
 public:
  LeaderView(const CoreState& state, const Leader& leader)
      : state_(state), leader_(leader) {}

  // For how long the voters that were heard, this one included, have not been a
  // quorum.
  int64_t QuorumSilenceMs() const;
  bool HoldsQuorum() const;
  // A voter's link is stuck, the voters that records do reach are no quorum,
  // and those that answer could elect another leader.
  bool LacksQuorumForRecords() const;
  // When the newest heartbeat that a quorum has answered was sent.
  int64_t QuorumAnsweredMs() const;
  // The configuration without this leader's vote is committed (rule 18).
  bool IsLeaving() const;
  AdmissionFacts Facts() const;
  // See the functions of requests.h with these names.
  AdmissionDecision PlanMembership(const MembershipChange& change) const;
  absl::Status CanPropose(uint64_t bytes) const;

  // The log after this zxid is still needed by a member that is not dead.
  Zxid WantedAfter() const;
  // A member waits for its snapshot transfer to begin.
  bool AwaitsSnapshot() const;
  // The newest snapshot can be sent.
  bool SnapshotIsFit() const;
  // A member that is being admitted will need a snapshot that the log in memory
  // continues. It can be written in the meantime.
  bool JoinerNeedsSnapshot() const;
  // The records after `snapshot` may come from the leader's disk.
  bool MayContinueFromDisk(const SnapshotMeta& snapshot) const;
  bool MaySendOlderSnapshot(const Progress& peer) const;

 private:
  const CoreState& state_;
  const Leader& leader_;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_STATE_LEADER_VIEW_H_
