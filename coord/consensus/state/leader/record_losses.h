// RecordLosses: distinguishes a link that drops records from a slow one.
//
// A slow link delays records, but loses none. A path that drops large packets
// loses the same ones after each reconnect, while heartbeats get through. Times
// are on the leader's clock, and `received` is the member's last record.

#ifndef QUORATE_COORD_CONSENSUS_STATE_LEADER_RECORD_LOSSES_H_
#define QUORATE_COORD_CONSENSUS_STATE_LEADER_RECORD_LOSSES_H_

#include <cstdint>
#include <optional>

#include "coord/base/zxid.h"

namespace quorate::consensus {

class RecordLosses {
 public:
  // Losses that are closer together may be one burst of a bad network.
  static constexpr int64_t kStuckAfterMs = 3'000;

  // The records that were sent after `received` have not arrived.
  void Add(Zxid received, int64_t now_ms) {
    if (!IsUnrepaired(received)) {
      after_ = received;
      first_ms_ = now_ms;
    }
    last_ms_ = now_ms;
  }

  // Whether records were lost, and none has arrived since.
  bool IsUnrepaired(Zxid received) const {
    return after_.has_value() && received <= *after_;
  }
  // Whether sending them again has failed too, for kStuckAfterMs.
  bool IsStuck(Zxid received) const {
    return IsUnrepaired(received) && last_ms_ - first_ms_ >= kStuckAfterMs;
  }

 private:
  std::optional<Zxid> after_;
  int64_t first_ms_ = 0;
  int64_t last_ms_ = 0;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_STATE_LEADER_RECORD_LOSSES_H_
