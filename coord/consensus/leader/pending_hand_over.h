// PendingHandOver: the voter to which a leader is transferring leadership.
// Proposals pause meanwhile.

#ifndef QUORATE_COORD_CONSENSUS_LEADER_PENDING_HAND_OVER_H_
#define QUORATE_COORD_CONSENSUS_LEADER_PENDING_HAND_OVER_H_

#include <cstdint>

#include "coord/base/ids.h"

namespace quorate::consensus {

class PendingHandOver {
 public:
  void Begin(MemberId target, int64_t until_ms) {
    target_ = target;
    until_ms_ = until_ms;
  }
  void Cancel() { target_ = MemberId(); }

  bool IsActive() const { return !target_.IsNone(); }
  bool HasExpired(int64_t now_ms) const { return now_ms >= until_ms_; }
  MemberId target() const { return target_; }

 private:
  MemberId target_;
  int64_t until_ms_ = 0;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_LEADER_PENDING_HAND_OVER_H_
