#include "coord/consensus/transfer_window.h"

#include <algorithm>
#include <cstdint>

namespace quorate::consensus {

// A larger window would make the sender take late chunks for lost ones.
constexpr int64_t kLongestRoundTripMs = 2'000;

void TransferWindow::Sent(uint64_t length, int64_t now_ms) {
  sent_ += length;
  // Only the chunk that fills the window meets the whole queue.
  if (!timed_.has_value() && !IsOpen()) timed_ = {sent_, now_ms};
}

void TransferWindow::Acknowledged(uint64_t offset, int64_t now_ms) {
  if (offset < acknowledged_) {
    *this = TransferWindow(chunk_bytes_, queue_ms_);
  }
  acknowledged_ = offset;
  sent_ = std::max(sent_, offset);
  if (!timed_.has_value() || offset < timed_->end) return;
  round_trip_ms_ = now_ms - timed_->sent_ms;
  if (!timed_->was_repeated) {
    fastest_ms_ =
        std::min(round_trip_ms_, fastest_ms_.value_or(round_trip_ms_));
    const bool queues =
        round_trip_ms_ >
        std::min(*fastest_ms_ + std::max(queue_ms_, *fastest_ms_ / 2),
                 kLongestRoundTripMs);
    chunks_ =
        std::clamp<uint64_t>(queues ? chunks_ / 2 : chunks_ * 2, 1, kMaxChunks);
  }
  timed_.reset();
}

void TransferWindow::GoBack() {
  sent_ = acknowledged_;
  chunks_ = 1;
  if (!timed_.has_value()) return;
  timed_->end = std::min(timed_->end, acknowledged_ + chunk_bytes_);
  timed_->was_repeated = true;
}

}  // namespace quorate::consensus
