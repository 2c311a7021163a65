// Consumers notice that a log has lost records which they have read.

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "broker/client/admin.h"
#include "broker/client/consumed_record.h"
#include "broker/client/consumer.h"
#include "broker/client/fetch_core.h"
#include "broker/client/producer.h"
#include "broker/client/testing/fake_cluster.h"
#include "broker/client/topic_partition.h"
#include "broker/error/broker_error.h"
#include "gtest/gtest.h"

namespace quorate::broker {
namespace {

// The log has the records "abcd" at first.
class ShortenedLogTest : public testing::Test {
 protected:
  ShortenedLogTest() {
    cluster_.AddTopic("t", 1);
    options_.client.bootstrap = cluster_.Addresses();
    options_.on_reset = [this](const PositionReset& reset) {
      absl::StrAppend(&events_, "(", reset.missing, ">", reset.next, ")");
    };
    Append("abcd");
  }

  void Append(const std::string& values) {
    const auto producer = *Producer::Create({.client = options_.client});
    for (const char value : values) {
      ASSERT_TRUE(
          producer
              ->SendAndWait(
                  {.topic = "t", .record = {.value = std::string(1, value)}})
              .ok());
    }
  }
  // Returns the values up to `last`, with the resets and an error between them.
  std::string ReadUpTo(Consumer& consumer, char last) {
    events_.clear();
    while (!events_.ends_with(last)) {
      const auto records = consumer.Poll(60'000);
      if (Is(records.status(), ErrorKind::kOffsetOutOfRange))
        return events_ + "(lost)";
      if (!records.ok() || records->empty()) return events_ + "(stuck)";
      for (const ConsumedRecord& record : *records)
        events_ += record.record.value;
    }
    return events_;
  }
  std::string RunGroupUpTo(char last) {
    return ReadUpTo(**Consumer::Create(options_), last);
  }

  const TopicPartition partition_ = {"t", 0};
  FakeCluster cluster_{2};
  ConsumerOptions options_ = {.group = "g", .topics = {"t"}};
  std::string events_;
};

TEST_F(ShortenedLogTest, AGroupFailsEveryTimeAlthoughTheLogHasGrownAgain) {
  ASSERT_EQ(RunGroupUpTo('d'), "abcd");
  cluster_.ShortenLog(partition_, 2);
  Append("xyz");
  EXPECT_EQ(RunGroupUpTo('z'), "(lost)");
  EXPECT_EQ(RunGroupUpTo('z'), "(lost)");
}

TEST_F(ShortenedLogTest, AGroupCanContinueWhereTheLogsDivergeAndDoesSoOnce) {
  options_.fetch.out_of_range = OffsetReset::kEarliest;
  ASSERT_EQ(RunGroupUpTo('d'), "abcd");
  cluster_.ShortenLog(partition_, 2);
  Append("xy");
  EXPECT_EQ(RunGroupUpTo('y'), "(4>2)xy");
  Append("z");
  EXPECT_EQ(RunGroupUpTo('z'), "z");
  cluster_.ShortenLog(partition_, 1);
  Append("v");
  EXPECT_EQ(RunGroupUpTo('v'), "(5>1)v");
  EXPECT_EQ(cluster_.CommittedOffset("g", partition_), 2);
}

TEST_F(ShortenedLogTest, AConsumerWithoutAGroupFailsUntilItSeeks) {
  options_.group.clear();
  options_.topics.clear();
  const auto consumer = *Consumer::Create(options_);
  ASSERT_TRUE(consumer->Assign({{partition_, std::nullopt}}).ok());
  ASSERT_EQ(ReadUpTo(*consumer, 'd'), "abcd");
  cluster_.ShortenLog(partition_, 2);
  Append("xyz");
  EXPECT_EQ(ReadUpTo(*consumer, 'z'), "(lost)");
  ASSERT_TRUE(consumer->Seek(partition_, 3).ok());
  EXPECT_EQ(ReadUpTo(*consumer, 'z'), "yz");
}

TEST_F(ShortenedLogTest, AnOffsetThatWasSetByHandIsCheckedToo) {
  const auto admin = *Admin::Create(options_.client);
  ASSERT_TRUE(admin->CommitOffsets("g", {{partition_, 4}}, {}).ok());
  cluster_.ShortenLog(partition_, 2);
  Append("xyz");
  EXPECT_EQ(RunGroupUpTo('z'), "(lost)");
  ASSERT_TRUE(admin->CommitOffsets("g", {{partition_, 4}}, {}, true).ok());
  EXPECT_EQ(RunGroupUpTo('z'), "z");
}

TEST_F(ShortenedLogTest, FailoversAndRetentionAreNoLoss) {
  ASSERT_EQ(RunGroupUpTo('d'), "abcd");
  cluster_.SetLeader(partition_, 2);
  Append("e");
  EXPECT_EQ(RunGroupUpTo('e'), "e");
  cluster_.SetLeader(partition_, 1);
  Append("fg");
  cluster_.SetLogStart(partition_, 6);
  EXPECT_EQ(RunGroupUpTo('g'), "(5>6)g");
}

}  // namespace
}  // namespace quorate::broker
