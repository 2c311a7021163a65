#include "coord/consensus/state/leader/transfer_window.h"

#include <algorithm>
#include <cstdint>
#include <deque>

#include "gtest/gtest.h"

namespace quorate::consensus {
namespace {

constexpr uint64_t kChunkBytes = 1'000;

struct Transfer {
  int64_t took_ms = 0;
  int64_t longest_queue_ms = 0;
};

// Sends 500 chunks over a link that carries one in `chunk_ms`.
Transfer SendOver(int64_t chunk_ms, int64_t round_trip_ms) {
  TransferWindow window(kChunkBytes, /*queue_ms=*/100);
  std::deque<int64_t> answers_ms;
  Transfer transfer;
  int64_t& now_ms = transfer.took_ms;
  int64_t free_at_ms = 0;
  while (window.acknowledged() < 500 * kChunkBytes) {
    while (window.IsOpen()) {
      window.Sent(kChunkBytes, now_ms);
      free_at_ms = std::max(free_at_ms, now_ms) + chunk_ms;
      answers_ms.push_back(free_at_ms + round_trip_ms);
    }
    transfer.longest_queue_ms =
        std::max(transfer.longest_queue_ms, free_at_ms - now_ms);
    now_ms = answers_ms.front();
    answers_ms.pop_front();
    window.Acknowledged(window.acknowledged() + kChunkBytes, now_ms);
  }
  return transfer;
}

TEST(TransferWindowTest, KeepsALongLinkBusy) {
  EXPECT_LT(SendOver(/*chunk_ms=*/4, /*round_trip_ms=*/60).took_ms,
            500 * 4 * 5 / 4);
}

TEST(TransferWindowTest, SpendsTwoRoundTripsOnGrowingOverAFastLink) {
  constexpr int64_t kFullWindows = 500 / TransferWindow::kMaxChunks + 1;
  EXPECT_LE(SendOver(/*chunk_ms=*/0, /*round_trip_ms=*/60).took_ms,
            (2 + kFullWindows) * 60);
}

TEST(TransferWindowTest, FloodsNoLinkWhileItGrows) {
  for (const int64_t round_trip_ms : {2, 60, 200}) {
    for (int64_t chunk_ms = 1; chunk_ms <= 100; ++chunk_ms) {
      EXPECT_LE(SendOver(chunk_ms, round_trip_ms).longest_queue_ms, 600)
          << chunk_ms << " ms a chunk, " << round_trip_ms << " ms away";
    }
  }
}

TEST(TransferWindowTest, LeavesAShortQueueOnASlowLink) {
  const Transfer transfer = SendOver(/*chunk_ms=*/100, /*round_trip_ms=*/2);
  EXPECT_LE(transfer.longest_queue_ms, 500);
  EXPECT_LT(transfer.took_ms, 500 * 100 * 5 / 4);
}

}  // namespace

}  // namespace quorate::consensus
