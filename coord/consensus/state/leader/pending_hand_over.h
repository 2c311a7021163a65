// PendingHandOver: the voter to which a leader is transferring leadership.
// Proposals pause meanwhile.

#ifndef QUORATE_COORD_CONSENSUS_STATE_LEADER_PENDING_HAND_OVER_H_
#define QUORATE_COORD_CONSENSUS_STATE_LEADER_PENDING_HAND_OVER_H_

#include <cstdint>

#include "coord/base/ids.h"

namespace quorate::consensus {

class PendingHandOver {
 public:
  void Begin(MemberId target, int64_t now_ms, int64_t until_ms) {
    target_ = target;
    since_ms_ = now_ms;
    until_ms_ = until_ms;
    is_ordered_ = false;
  }
  // The target has been told to campaign, and has until `until_ms` for that.
  void MarkOrdered(int64_t until_ms) {
    until_ms_ = until_ms;
    is_ordered_ = true;
  }
  void Cancel() { target_ = MemberId(); }

  bool IsActive() const { return !target_.IsNone(); }
  bool IsOrdered() const { return IsActive() && is_ordered_; }
  bool HasExpired(int64_t now_ms) const { return now_ms >= until_ms_; }
  MemberId target() const { return target_; }
  int64_t since_ms() const { return since_ms_; }

 private:
  MemberId target_;
  int64_t since_ms_ = 0;
  int64_t until_ms_ = 0;
  bool is_ordered_ = false;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_STATE_LEADER_PENDING_HAND_OVER_H_
