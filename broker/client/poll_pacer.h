// PollPacer: sizes the batches of a group member to the speed of its user.
//
// A member commits and rejoins only in Poll(). If one batch took longer than
// the rebalance timeout, the group would drop the member and hand the same
// records to the next one, for ever. Not thread-safe.

#ifndef QUORATE_BROKER_CLIENT_POLL_PACER_H_
#define QUORATE_BROKER_CLIENT_POLL_PACER_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>

namespace quorate::broker {

class PollPacer {
 public:
  PollPacer(size_t max_records, int64_t rebalance_timeout_ms)
      : max_records_(max_records),
        target_ms_(
            static_cast<size_t>(rebalance_timeout_ms / kBatchesPerTimeout)),
        limit_(std::min(max_records, kFirstBatch)) {}

  // How many records the next batch may have; at least 1.
  size_t limit() const { return limit_; }

  void Gave(size_t records, int64_t now_ms) {
    given_ = records;
    given_ms_ = now_ms;
  }
  // The user is back for more.
  void Polled(int64_t now_ms) {
    if (given_ == 0) return;
    // Slowly, because a buffer can make the user look fast for a while.
    size_t limit = std::max(limit_, 2 * given_);
    if (now_ms > given_ms_) {
      limit = std::min(
          limit, given_ * target_ms_ / static_cast<size_t>(now_ms - given_ms_));
    }
    limit_ = std::clamp<size_t>(limit, 1, max_records_);
    given_ = 0;
  }

 private:
  static constexpr size_t kFirstBatch = 16;
  static constexpr int64_t kBatchesPerTimeout = 15;

  const size_t max_records_;
  const size_t target_ms_;
  size_t limit_;
  size_t given_ = 0;
  int64_t given_ms_ = 0;
};

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_CLIENT_POLL_PACER_H_
