#include "coord/consensus/state/leader/transfer_window.h"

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
  const int64_t round_trip_ms = now_ms - timed_->sent_ms;
  const uint64_t before = chunks_;
  if (!timed_->was_repeated) Resize(round_trip_ms);
  // A larger window may take so much longer, and arrive all at once.
  const auto grown = static_cast<int64_t>(chunks_ / before);
  timeout_ms_ = std::max<int64_t>(3, grown + 1) * round_trip_ms;
  timed_.reset();
}

void TransferWindow::Resize(int64_t round_trip_ms) {
  fastest_ms_ = std::min(round_trip_ms, fastest_ms_.value_or(round_trip_ms));
  const int64_t queued_ms = round_trip_ms - *fastest_ms_;
  if (queued_ms > std::max(queue_ms_, *fastest_ms_ / 2) ||
      round_trip_ms > kLongestRoundTripMs) {
    has_met_limit_ = true;
    chunks_ = std::max<uint64_t>(chunks_ / 2, 1);
    return;
  }
  const auto growth = static_cast<uint64_t>(Growth(round_trip_ms, queued_ms));
  chunks_ = std::min(chunks_ * growth, kMaxChunks);
}

// Doubling from the start would spend most of a transfer on growing. The queue
// grows with the window, so the shorter it is, the larger a step may be.
int64_t TransferWindow::Growth(int64_t round_trip_ms, int64_t queued_ms) const {
  if (has_met_limit_) return 2;
  // A single chunk shows no queue.
  const int64_t by_queue = chunks_ == 1 ? 4 : 4 * queue_ms_ / (queued_ms + 1);
  const int64_t by_time = kLongestRoundTripMs / (round_trip_ms + 1);
  return std::clamp<int64_t>(std::min(by_queue, by_time), 2, 16);
}

void TransferWindow::GoBack() {
  sent_ = acknowledged_;
  chunks_ = 1;
  has_met_limit_ = true;
  if (!timed_.has_value()) return;
  timed_->end = std::min(timed_->end, acknowledged_ + chunk_bytes_);
  timed_->was_repeated = true;
}

}  // namespace quorate::consensus
