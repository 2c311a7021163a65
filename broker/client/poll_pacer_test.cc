#include "broker/client/poll_pacer.h"

#include <cstddef>
#include <cstdint>

#include "gtest/gtest.h"

namespace quorate::broker {
namespace {

// Returns the limit after a few batches at this speed.
size_t Settle(PollPacer& pacer, int64_t record_ms) {
  for (int i = 0; i < 10; ++i) {
    const size_t records = pacer.limit();
    pacer.Gave(records, 0);
    pacer.Polled(static_cast<int64_t>(records) * record_ms);
  }
  return pacer.limit();
}

TEST(PollPacer, ABatchTakesAFractionOfTheRebalanceTimeout) {
  PollPacer pacer(500, 30'000);
  EXPECT_EQ(pacer.limit(), 16u);
  EXPECT_EQ(Settle(pacer, 100), 20u);
  EXPECT_EQ(Settle(pacer, 10'000), 1u);
  EXPECT_EQ(Settle(pacer, 0), 500u);
}

TEST(PollPacer, SmallBatchesProveNoSpeed) {
  PollPacer pacer(500, 30'000);
  for (int i = 0; i < 10; ++i) {
    pacer.Gave(1, 0);
    pacer.Polled(0);
  }
  EXPECT_EQ(pacer.limit(), 16u);
}

}  // namespace
}  // namespace quorate::broker
