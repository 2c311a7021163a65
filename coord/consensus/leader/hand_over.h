// HandOver: transfers leadership to another voter (PROTOCOL.md, 4.7).

#ifndef QUORATE_COORD_CONSENSUS_LEADER_HAND_OVER_H_
#define QUORATE_COORD_CONSENSUS_LEADER_HAND_OVER_H_

#include "absl/status/status.h"
#include "coord/base/ids.h"
#include "coord/base/zxid.h"
#include "coord/consensus/state/core_state.h"
#include "coord/consensus/state/roles.h"

namespace quorate::consensus {

class HandOver {
 public:
  HandOver(CoreState& state, Leader& leader) : state_(state), leader_(leader) {}

  // See Core::TransferLeadership().
  absl::Status Request(MemberId target);
  // Continues a transfer. Begins one if the leader was removed (rule 18), or if
  // its disk has stalled and the others can do without it.
  void Tick();

 private:
  void Begin(MemberId target);
  bool HasFailed(const Progress& heir) const;
  bool OthersCanElect(Zxid zxid) const;
  MemberId FurthestVoter() const;

  CoreState& state_;
  Leader& leader_;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_LEADER_HAND_OVER_H_
