// LinkTimer: tells a member that is far away from one that falls behind.
//
// The distance is the fastest round trip, so a growing queue never counts as
// distance. Times are on the leader's clock.

#ifndef QUORATE_COORD_CONSENSUS_STATE_LEADER_LINK_TIMER_H_
#define QUORATE_COORD_CONSENSUS_STATE_LEADER_LINK_TIMER_H_

#include <cstdint>
#include <deque>
#include <optional>

#include "coord/base/zxid.h"

namespace quorate::consensus {

class LinkTimer {
 public:
  void ObserveRoundTrip(int64_t ms);
  // The member has connected again, perhaps from elsewhere.
  void ForgetRoundTrip() { round_trip_ms_.reset(); }
  // How long the distance and the resending of lost packets may delay answers.
  int64_t AllowedDelayMs() const;

  // Call it on every tick, with the end of the leader's log.
  void Tick(Zxid last, int64_t now_ms);
  // A member that keeps up has acknowledged this record by now. Later ones may
  // be in flight. It is unset before the first tick.
  std::optional<Zxid> due() const { return due_; }

 private:
  struct Appended {
    Zxid last;
    int64_t at_ms = 0;
  };

  std::optional<int64_t> round_trip_ms_;
  std::optional<Zxid> due_;
  std::deque<Appended> not_due_;
  int64_t ticked_ms_ = 0;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_STATE_LEADER_LINK_TIMER_H_
