// TransferWindow: how much may be in flight to a follower that catches up.
//
// It starts at one chunk, and grows with each round trip until the chunks begin
// to queue. So a long link is kept busy, and a slow one is not flooded.

#ifndef QUORATE_COORD_CONSENSUS_STATE_LEADER_TRANSFER_WINDOW_H_
#define QUORATE_COORD_CONSENSUS_STATE_LEADER_TRANSFER_WINDOW_H_

#include <cstdint>
#include <optional>

namespace quorate::consensus {

class TransferWindow {
 public:
  static constexpr uint64_t kMaxChunks = 64;

  TransferWindow() = default;
  // The window shrinks while a round trip takes `queue_ms` more than the
  // fastest, and half as long again.
  TransferWindow(uint64_t chunk_bytes, int64_t queue_ms)
      : chunk_bytes_(chunk_bytes), queue_ms_(queue_ms) {}

  bool IsOpen() const { return sent_ - acknowledged_ < chunks_ * chunk_bytes_; }
  // The next `length` bytes were sent.
  void Sent(uint64_t length, int64_t now_ms);
  // The follower has all before `offset`. That is less than before only if it
  // has restarted.
  void Acknowledged(uint64_t offset, int64_t now_ms);
  // Treats all that is in flight as lost.
  void GoBack();

  uint64_t sent() const { return sent_; }
  uint64_t acknowledged() const { return acknowledged_; }
  bool HasSeveralInFlight() const {
    return sent_ - acknowledged_ > chunk_bytes_;
  }
  // How long the next acknowledgement may take, judged by the last round trip.
  int64_t timeout_ms() const { return timeout_ms_; }

 private:
  // One chunk of each round trip is timed.
  struct Timed {
    uint64_t end = 0;
    int64_t sent_ms = 0;
    bool was_repeated = false;
  };

  void Resize(int64_t round_trip_ms);
  int64_t Growth(int64_t round_trip_ms, int64_t queued_ms) const;

  uint64_t chunk_bytes_ = 0;
  int64_t queue_ms_ = 0;
  uint64_t chunks_ = 1;
  uint64_t sent_ = 0;
  uint64_t acknowledged_ = 0;
  std::optional<Timed> timed_;
  int64_t timeout_ms_ = 0;
  bool has_met_limit_ = false;  // chunks have queued, or were lost
  std::optional<int64_t> fastest_ms_;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_STATE_LEADER_TRANSFER_WINDOW_H_
