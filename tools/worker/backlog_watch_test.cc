#include "tools/worker/backlog_watch.h"

#include <cstdint>
#include <map>
#include <vector>

#include "absl/time/time.h"
#include "broker/client/topic_partition.h"
#include "gtest/gtest.h"

namespace quorate::tools {
namespace {

class BacklogWatchTest : public testing::Test {
 protected:
  static constexpr int32_t kPartitions = 300;
  static constexpr int64_t kEnd = 20;
  static constexpr absl::Duration kTimeout = absl::Seconds(10);

  static std::map<broker::TopicPartition, int64_t> Ends() {
    std::map<broker::TopicPartition, int64_t> ends;
    for (int32_t p = 0; p < kPartitions; ++p) ends[{"t", p}] = kEnd;
    return ends;
  }

  bool IsStalledAfter(absl::Duration time) {
    now_ += time;
    return watch_.IsStalled(own_records_, kTimeout, now_);
  }

  std::vector<int64_t> positions_ = std::vector<int64_t>(kPartitions);
  int64_t own_records_ = 0;
  int64_t reads_ = 0;
  absl::Time now_;
  BacklogWatch watch_{Ends(), [this](const broker::TopicPartition& where) {
                        ++reads_;
                        return positions_[where.partition];
                      }};
};

TEST_F(BacklogWatchTest, ReadsOnePositionPerRecordAndOnePerPartition) {
  for (int64_t& position : positions_) {
    for (; position < kEnd; ++position, ++own_records_) {
      ASSERT_FALSE(watch_.IsDone());
      ASSERT_FALSE(IsStalledAfter(absl::Seconds(2)));
    }
  }
  EXPECT_TRUE(watch_.IsDone());
  EXPECT_LE(reads_, own_records_ + kPartitions);
}

TEST_F(BacklogWatchTest, StallsOnlyAfterAnotherMemberHasStopped) {
  for (int64_t& position = positions_.back(); position < kEnd;) {
    ++position;
    ASSERT_FALSE(IsStalledAfter(2 * kTimeout));
  }
  EXPECT_FALSE(IsStalledAfter(kTimeout));
  EXPECT_TRUE(IsStalledAfter(absl::Seconds(1)));
}

TEST_F(BacklogWatchTest, RecordsOfOthersAfterTheEndAreNoProgress) {
  positions_.back() = kEnd;
  for (int second = 0; second <= 10; ++second) {
    ASSERT_FALSE(IsStalledAfter(absl::Seconds(1)));
    ++positions_.back();
  }
  EXPECT_TRUE(IsStalledAfter(absl::Seconds(1)));
}

TEST_F(BacklogWatchTest, AnIdleMemberReadsAllPositionsOnceASecond) {
  for (int i = 0; i <= 100; ++i)
    ASSERT_FALSE(IsStalledAfter(absl::Milliseconds(50)));
  EXPECT_EQ(reads_, 5 * kPartitions);
}

}  // namespace
}  // namespace quorate::tools
