// OldLogTransfer: the records from the leader's disk that are being read for
// one follower, or are in flight to it.

#ifndef QUORATE_COORD_CONSENSUS_STATE_LEADER_OLD_LOG_TRANSFER_H_
#define QUORATE_COORD_CONSENSUS_STATE_LEADER_OLD_LOG_TRANSFER_H_

#include <cstdint>
#include <map>

#include "coord/base/zxid.h"
#include "coord/consensus/state/leader/transfer_window.h"

namespace quorate::consensus {

class OldLogTransfer {
 public:
  OldLogTransfer() = default;
  explicit OldLogTransfer(const TransferWindow& window) : window_(window) {}

  bool MayRead(uint64_t max_inflight_bytes) const {
    return !is_reading_ && window_.IsOpen() &&
           window_.sent() - window_.acknowledged() < max_inflight_bytes;
  }
  void BeginRead() { is_reading_ = true; }

  // The batch that was read has been sent. It ends with the record `last`.
  void Sent(Zxid last, uint64_t bytes, int64_t now_ms) {
    is_reading_ = false;
    window_.Sent(bytes, now_ms);
    batch_ends_[last] = window_.sent();
  }

  void Acknowledged(Zxid zxid, int64_t now_ms) {
    while (!batch_ends_.empty() && batch_ends_.begin()->first <= zxid) {
      window_.Acknowledged(batch_ends_.begin()->second, now_ms);
      batch_ends_.erase(batch_ends_.begin());
    }
  }

  bool HasSentAny() const { return window_.sent() != 0; }
  bool HasAnyInFlight() const { return !batch_ends_.empty(); }

 private:
  TransferWindow window_;
  std::map<Zxid, uint64_t> batch_ends_;  // offsets, by a batch's last record
  bool is_reading_ = false;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_STATE_LEADER_OLD_LOG_TRANSFER_H_
