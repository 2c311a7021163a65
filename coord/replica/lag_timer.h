// LagTimer: decides whether a member has fallen behind its ensemble.
//
// It times how long the member needs to reach a zxid that the ensemble has
// committed. A majority holds every such zxid, so full or hung disks can put
// only a minority behind. If all disks are full, nothing is committed and no
// member is behind. Not thread-safe.

#ifndef QUORATE_COORD_REPLICA_LAG_TIMER_H_
#define QUORATE_COORD_REPLICA_LAG_TIMER_H_

#include <cstdint>

#include "coord/base/zxid.h"

namespace quorate::replica {

class LagTimer {
 public:
  explicit LagTimer(int64_t max_lag_ms) : max_lag_ms_(max_lag_ms) {}

  // `committed` is the ensemble's position, and `reached` this member's.
  void Advance(int64_t elapsed_ms, consensus::Zxid committed,
               consensus::Zxid reached) {
    waited_ms_ += elapsed_ms;
    if (reached < awaited_) {
      is_behind_ |= waited_ms_ >= max_lag_ms_;
      return;
    }
    // The lower threshold keeps a member near the limit from flapping.
    if (reached >= committed || waited_ms_ <= max_lag_ms_ / 2)
      is_behind_ = false;
    awaited_ = committed;
    waited_ms_ = 0;
  }

  void Reset() { *this = LagTimer(max_lag_ms_); }

  bool is_behind() const { return is_behind_; }
  // The zxid that is being timed.
  consensus::Zxid awaited() const { return awaited_; }

 private:
  int64_t max_lag_ms_;
  consensus::Zxid awaited_;
  int64_t waited_ms_ = 0;
  bool is_behind_ = false;
};

}  // namespace quorate::replica

#endif  // QUORATE_COORD_REPLICA_LAG_TIMER_H_
