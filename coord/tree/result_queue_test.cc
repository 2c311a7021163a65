#include "coord/tree/result_queue.h"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <string>

#include "coord/base/seeded_random.h"
#include "coord/tree/session_id.h"
#include "coord/tree/txn/txn_result.h"
#include "gtest/gtest.h"

namespace quorate::tree {
namespace {

constexpr SessionId kSession = {7};

RememberedResult ResultOf(int64_t request_id, size_t path_bytes) {
  RememberedResult result;
  result.zxid = Zxid(1, static_cast<uint32_t>(request_id));
  result.result.path = std::string(path_bytes, 'p');
  return result;
}

// Many pushed and few popped, and the other way round, so that the memory grows
// and is given back.
TEST(ResultQueueTest, HoldsWhatAPlainQueueWouldHold) {
  for (uint64_t seed = 1; seed <= 20; ++seed) {
    SCOPED_TRACE(seed);
    SeededRandom choices(seed);
    ResultQueue queue;
    std::deque<RememberedResult> plain;
    int64_t last = 0;
    for (int step = 0; step < 2'000; ++step) {
      const bool grows = step / 100 % 2 == 0;
      if (plain.empty() || choices.Below(4) < (grows ? 3u : 1u)) {
        plain.push_back(ResultOf(++last, choices.Below(300)));
        queue.Push(kSession, last, plain.back());
      } else {
        plain.pop_front();
        queue.PopFront();
      }
      ASSERT_EQ(queue.size(), plain.size());
      if (step % 50 != 0) continue;
      ResultQueue fresh;
      uint64_t bytes = 0;
      for (size_t i = 0; i < plain.size(); ++i) {
        std::string expected;
        AppendResult(plain[i], expected);
        ASSERT_EQ(queue.BytesOf(i), expected);
        bytes += expected.size();
        fresh.Push(kSession, last - static_cast<int64_t>(plain.size() - 1 - i),
                   plain[i]);
      }
      ASSERT_EQ(queue.size_bytes(), bytes);
      ASSERT_EQ(queue.digest(), fresh.digest());
      ASSERT_TRUE(queue == fresh);
    }
  }
}

TEST(ResultQueueTest, DoesNotKeepTheMemoryOfLargeResults) {
  ResultQueue queue;
  for (int64_t id = 1; id <= 6; ++id) {
    queue.Push(kSession, id, ResultOf(id, id < 5 ? 1'000'000 : 10));
  }
  for (int i = 0; i < 4; ++i) queue.PopFront();
  EXPECT_EQ(queue.size(), 2u);
  EXPECT_LT(queue.held_bytes(), 10'000u);
}

TEST(ResultQueueTest, TheDigestTellsWhoseResultItIs) {
  ResultQueue queue, other_session, other_number;
  queue.Push({1}, 1, ResultOf(1, 5));
  other_session.Push({2}, 1, ResultOf(1, 5));
  other_number.Push({1}, 2, ResultOf(1, 5));
  EXPECT_NE(queue.digest(), other_session.digest());
  EXPECT_NE(queue.digest(), other_number.digest());
  queue.PopFront();
  EXPECT_EQ(queue.digest(), 0u);
  EXPECT_DEATH(queue.PopFront(), "check failed");
}

}  // namespace
}  // namespace quorate::tree
