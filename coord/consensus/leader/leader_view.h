// LeaderView: what follows from a leader's state. It changes nothing.

#ifndef QUORATE_COORD_CONSENSUS_LEADER_LEADER_VIEW_H_
#define QUORATE_COORD_CONSENSUS_LEADER_LEADER_VIEW_H_

#include <cstdint>
#include <set>

#include "absl/status/status.h"
#include "coord/base/zxid.h"
#include "coord/consensus/core.h"
#include "coord/consensus/membership/admission.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/consensus/roles.h"

namespace quorate::consensus {

class LeaderView {
 public:
  LeaderView(const Core& core, const Leader& leader)
      : core_(core), leader_(leader) {}

  // For how long the voters that were heard, this one included, have not been a
  // quorum.
  int64_t QuorumSilenceMs() const;
  bool HoldsQuorum() const;
  // When the newest heartbeat that a quorum has answered was sent.
  int64_t QuorumAnsweredMs() const;
  // The configuration without this leader's vote is committed (rule 18).
  bool IsLeaving() const;
  AdmissionFacts Facts() const;
  // See the functions of Core with these names.
  AdmissionDecision PlanMembership(const MembershipChange& change) const;
  absl::Status CanPropose(uint64_t bytes) const;

  // The log after this zxid is still needed by a member that is not dead.
  Zxid WantedAfter() const;
  // A member waits for its snapshot transfer to begin.
  bool AwaitsSnapshot() const;
  // The newest snapshot can be sent.
  bool SnapshotIsFit() const;
  std::set<Zxid> SnapshotsInUse() const;

 private:
  const Core& core_;
  const Leader& leader_;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_LEADER_LEADER_VIEW_H_
