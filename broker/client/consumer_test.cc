#include "broker/client/consumer.h"

#include <atomic>
#include <cstdint>
#include <future>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/client/client_options.h"
#include "broker/client/consumed_record.h"
#include "broker/client/fetch_core.h"
#include "broker/client/offset_at.h"
#include "broker/client/producer.h"
#include "broker/client/testing/fake_cluster.h"
#include "broker/client/topic_partition.h"
#include "broker/error/broker_error.h"
#include "broker/image/cluster_image.h"
#include "broker/record/record_batch.h"
#include "gtest/gtest.h"

namespace quorate::broker {
namespace {

using Method = FakeCluster::Method;
using Fault = FakeCluster::Fault;

void Produce(const FakeCluster& cluster, int from, int to) {
  auto producer = Producer::Create(
      {.client = {.bootstrap = cluster.Addresses(), .max_backoff_ms = 50}});
  ASSERT_TRUE(producer.ok());
  for (int i = from; i < to; ++i) {
    ASSERT_TRUE((*producer)
                    ->Send({.topic = "t",
                            .record = {.key = "k" + std::to_string(i % 7),
                                       .value = std::to_string(i)}},
                           nullptr)
                    .ok());
  }
  ASSERT_TRUE((*producer)->Close(20'000).ok());
}

ConsumerOptions Options(const FakeCluster& cluster, std::string group = "") {
  ConsumerOptions options;
  options.client = {.bootstrap = cluster.Addresses(), .max_backoff_ms = 50};
  options.group = std::move(group);
  options.auto_commit_ms = 0;
  options.fetch.wait_ms = 100;
  options.fetch.max_backoff_ms = 50;
  options.session_timeout_ms = 1'000;
  return options;
}

std::unique_ptr<Consumer> NewMember(const FakeCluster& cluster) {
  ConsumerOptions options = Options(cluster, "g");
  options.topics = {"t"};
  auto consumer = Consumer::Create(options);
  EXPECT_TRUE(consumer.ok()) << consumer.status();
  return *std::move(consumer);
}

// Polls until `count` records have come, or there is nothing for long.
std::vector<ConsumedRecord> Read(Consumer& consumer, size_t count) {
  std::vector<ConsumedRecord> all;
  for (int idle = 0; all.size() < count && idle < 50;) {
    auto records = consumer.Poll(200);
    EXPECT_TRUE(records.ok()) << records.status();
    if (!records.ok()) break;
    idle = records->empty() ? idle + 1 : 0;
    for (ConsumedRecord& record : *records) all.push_back(std::move(record));
  }
  return all;
}

// Polls until an error is returned, and expects no records before it.
absl::Status PollUntilError(Consumer& consumer) {
  for (int i = 0; i < 50; ++i) {
    const auto records = consumer.Poll(100);
    if (!records.ok()) return records.status();
    EXPECT_TRUE(records->empty());
  }
  return absl::OkStatus();
}

// Each value once, and in order within each partition.
void ExpectAll(const std::vector<ConsumedRecord>& records, int count) {
  std::set<int> seen;
  std::map<TopicPartition, int64_t> last;
  for (const ConsumedRecord& record : records) {
    EXPECT_TRUE(seen.insert(std::stoi(record.record.value)).second);
    const auto [it, first] = last.emplace(record.partition, record.offset);
    EXPECT_TRUE(first || record.offset == it->second + 1);
    it->second = record.offset;
  }
  EXPECT_EQ(seen.size(), static_cast<size_t>(count));
}

// One broker, and a topic "t" with one partition.
class OnePartitionTest : public testing::Test {
 protected:
  OnePartitionTest() { cluster_.AddTopic("t", 1); }

  FakeCluster cluster_{1};
};

TEST(ConsumerTest, RefusesBadOptions) {
  EXPECT_FALSE(Consumer::Create({}).ok());
  ConsumerOptions options = {.client = {.bootstrap = {"h:1"}}};
  options.topics = {"t"};
  EXPECT_TRUE(absl::IsInvalidArgument(Consumer::Create(options).status()));
}

TEST(ConsumerTest, ReadsByHandFromWhereItIsTold) {
  FakeCluster cluster(3);
  cluster.AddTopic("t", 3);
  Produce(cluster, 0, 300);
  auto consumer = Consumer::Create(Options(cluster));
  ASSERT_TRUE(consumer.ok());
  EXPECT_EQ(*(*consumer)->PartitionCount("t"), 3);
  EXPECT_TRUE(
      Is((*consumer)->PartitionCount("u").status(), ErrorKind::kNoTopic));
  ASSERT_TRUE((*consumer)
                  ->Assign({{{"t", 0}, std::nullopt},
                            {{"t", 1}, std::nullopt},
                            {{"t", 2}, std::nullopt}})
                  .ok());
  ExpectAll(Read(**consumer, 300), 300);
  const int64_t end = *(*consumer)->Offset({"t", 1}, OffsetAt::kLatest);
  EXPECT_EQ((*consumer)->Positions().at({"t", 1}), end);
  EXPECT_EQ((*consumer)->HighWatermarks().at({"t", 1}), end);
  ASSERT_TRUE((*consumer)->Seek({"t", 1}, end - 2).ok());
  const auto again = Read(**consumer, 2);
  ASSERT_EQ(again.size(), 2u);
  EXPECT_EQ(again[0].offset, end - 2);
  EXPECT_GT(again[0].producer_id, 0u);
  EXPECT_EQ(again[0].sequence, end - 2);
  EXPECT_TRUE(absl::IsNotFound((*consumer)->Seek({"t", 7}, 0)));
  EXPECT_TRUE(absl::IsFailedPrecondition((*consumer)->Commit()));
}

TEST_F(OnePartitionTest, StartsAtTheEndIfTold) {
  Produce(cluster_, 0, 10);
  ConsumerOptions options = Options(cluster_);
  options.fetch.reset = OffsetReset::kLatest;
  auto consumer = Consumer::Create(options);
  ASSERT_TRUE((*consumer)->Assign({{{"t", 0}, std::nullopt}}).ok());
  while ((*consumer)->Positions().empty())
    ASSERT_TRUE((*consumer)->Poll(50).ok());
  Produce(cluster_, 10, 12);
  const auto records = Read(**consumer, 2);
  ASSERT_EQ(records.size(), 2u);
  EXPECT_EQ(records[0].record.value, "10");
}

std::unique_ptr<Consumer> NewLatestMember(const FakeCluster& cluster) {
  ConsumerOptions options = Options(cluster, "g");
  options.topics = {"t"};
  options.fetch.reset = OffsetReset::kLatest;
  options.auto_commit = false;
  options.session_timeout_ms = 10'000;
  return Consumer::Create(options).value();
}

// Polls until `count` partitions have a position, and expects no records.
void PollUntilPlaced(Consumer& consumer, size_t count) {
  for (int i = 0; i < 600 && consumer.Positions().size() < count; ++i)
    EXPECT_TRUE(consumer.Poll(50).value().empty());
  ASSERT_EQ(consumer.Positions().size(), count) << "a start was not found";
}

TEST_F(OnePartitionTest, AGroupGetsNoRecordBeforeItsStartIsCommitted) {
  Produce(cluster_, 0, 10);
  std::atomic<bool> refuses = true;
  cluster_.Inject(Method::kCommitOffsets,
                  {.before = absl::UnavailableError("down")},
                  [&] { return refuses.load(); });
  const auto consumer = NewLatestMember(cluster_);
  PollUntilPlaced(*consumer, 1);
  Produce(cluster_, 10, 11);
  EXPECT_TRUE(consumer->Poll(500).value().empty());
  EXPECT_FALSE(consumer->Obstacle().ok());
  refuses = false;
  ASSERT_EQ(Read(*consumer, 1).size(), 1u);
  EXPECT_EQ(cluster_.CommittedOffset("g", {"t", 0}), 10);
}

TEST(ConsumerTest, AStartThatCannotBeFoundHoldsUpNoOtherAndFailsTheClose) {
  FakeCluster cluster(2);
  cluster.AddTopic("t", 2);
  cluster.SetLeader({"t", 0}, 2);
  cluster.SetLeader({"t", 1}, 1);
  cluster.Kill(2);
  const auto consumer = NewLatestMember(cluster);
  PollUntilPlaced(*consumer, 1);
  const auto producer =
      Producer::Create({.client = {.bootstrap = {cluster.AddressOf(1)}}});
  ASSERT_TRUE((*producer)->Send({.topic = "t", .partition = 1}, nullptr).ok());
  ASSERT_EQ(Read(*consumer, 1).size(), 1u);
  EXPECT_EQ(cluster.CommittedOffset("g", {"t", 1}), 0);
  EXPECT_EQ(consumer->Commit(), absl::OkStatus());
  EXPECT_TRUE(absl::IsDeadlineExceeded(consumer->Close()));
}

TEST_F(OnePartitionTest, ClosingCommitsAStartThatNoPollHasSeen) {
  Produce(cluster_, 0, 10);
  ConsumerOptions options = Options(cluster_, "g");
  options.fetch.reset = OffsetReset::kLatest;
  const auto consumer = Consumer::Create(options).value();
  ASSERT_TRUE(consumer->Assign({{{"t", 0}, std::nullopt}}).ok());
  EXPECT_EQ(consumer->Close(), absl::OkStatus());
  EXPECT_EQ(cluster_.CommittedOffset("g", {"t", 0}), 10);
}

TEST_F(OnePartitionTest, AReaderBesideTheMembersOfItsGroupNeedsNoStart) {
  cluster_.Inject(Method::kCommitOffsets,
                  {.before = BrokerError(ErrorKind::kGroupNotEmpty, "in use")},
                  [] { return true; });
  ConsumerOptions options = Options(cluster_, "g");
  options.fetch.reset = OffsetReset::kLatest;
  options.auto_commit = false;
  const auto consumer = Consumer::Create(options).value();
  ASSERT_TRUE(consumer->Assign({{{"t", 0}, std::nullopt}}).ok());
  PollUntilPlaced(*consumer, 1);
  Produce(cluster_, 0, 1);
  EXPECT_EQ(Read(*consumer, 1).size(), 1u);
  ASSERT_TRUE(consumer->Assign({{{"t", 0}, std::nullopt}}).ok());
  EXPECT_EQ(consumer->Close(), absl::OkStatus()) << "without another Poll()";
}

TEST_F(OnePartitionTest, AMissingOffsetIsAnErrorUnlessToldOtherwise) {
  Produce(cluster_, 0, 10);
  cluster_.SetLogStart({"t", 0}, 4);
  ConsumerOptions options = Options(cluster_);
  auto consumer = Consumer::Create(options);
  ASSERT_TRUE((*consumer)->Assign({{{"t", 0}, 1}}).ok());
  const absl::Status status = PollUntilError(**consumer);
  EXPECT_TRUE(Is(status, ErrorKind::kOffsetOutOfRange)) << status;
  ASSERT_TRUE((*consumer)->SeekTo({"t", 0}, OffsetAt::kEarliest).ok());
  ASSERT_FALSE(Read(**consumer, 1).empty());

  options.fetch.out_of_range = OffsetReset::kEarliest;
  auto other = Consumer::Create(options);
  ASSERT_TRUE((*other)->Assign({{{"t", 0}, 1}}).ok());
  EXPECT_FALSE(Read(**other, 1).empty());
}

// Whoever was away for long is not stuck for good.
TEST_F(OnePartitionTest, AGroupGoesOnThoughRetentionHasPassedItsOffset) {
  Produce(cluster_, 0, 10);
  const TopicPartition where = {"t", 0};
  ConsumerOptions options = Options(cluster_, "g");
  {
    auto by_hand = Consumer::Create(options);
    ASSERT_TRUE((*by_hand)->Commit({{where, 3}}).ok());
  }
  cluster_.SetLogStart(where, 6);
  options.topics = {"t"};
  std::vector<PositionReset> resets;
  options.on_reset = [&](const PositionReset& reset) {
    resets.push_back(reset);
  };
  auto member = Consumer::Create(options);
  const auto records = Read(**member, 4);
  ASSERT_EQ(records.size(), 4u);
  EXPECT_EQ(records[0].offset, 6);
  ASSERT_EQ(resets.size(), 1u);
  EXPECT_EQ(resets[0].partition, where);
  EXPECT_EQ(resets[0].missing, 3);
  EXPECT_EQ(resets[0].next, 6);
  EXPECT_TRUE((*member)->Close().ok());
  EXPECT_EQ(cluster_.CommittedOffset("g", where), 10);
}

TEST_F(OnePartitionTest, AGroupDoesNotReadAllAgainThoughRecordsWereLost) {
  Produce(cluster_, 0, 10);
  const TopicPartition where = {"t", 0};
  ConsumerOptions options = Options(cluster_, "g");
  {
    auto by_hand = Consumer::Create(options);
    ASSERT_TRUE((*by_hand)->Commit({{where, 15}}).ok());
  }
  options.topics = {"t"};
  auto member = Consumer::Create(options);
  const absl::Status status = PollUntilError(**member);
  EXPECT_TRUE(Is(status, ErrorKind::kOffsetOutOfRange)) << status;
}

TEST_F(OnePartitionTest, ATopicThatIsMadeAgainIsAnother) {
  Produce(cluster_, 0, 5);
  auto consumer = Consumer::Create(Options(cluster_, "g"));
  ASSERT_TRUE((*consumer)->Assign({{{"t", 0}, 0}}).ok());
  ASSERT_EQ(Read(**consumer, 5).size(), 5u);
  const uint64_t former = *(*consumer)->TopicId("t");
  cluster_.RemoveTopic("t");
  cluster_.AddTopic("t", 1);
  Produce(cluster_, 5, 15);
  const absl::Status status = PollUntilError(**consumer);
  EXPECT_TRUE(Is(status, ErrorKind::kNoTopic)) << status;
  EXPECT_EQ(*(*consumer)->TopicId("t"), former);
  // Nor are its offsets.
  EXPECT_TRUE((*consumer)->Commit({{{"t", 0}, 4}}).ok());
  EXPECT_EQ(cluster_.CommittedOffset("g", {"t", 0}), -1);
  ASSERT_TRUE((*consumer)->Assign({{{"t", 0}, 0}}).ok());
  EXPECT_EQ(Read(**consumer, 10).size(), 10u);
  EXPECT_NE(*(*consumer)->TopicId("t"), former);
}

// It may still lead the former topic, and take and show records of that.
TEST(ConsumerTest, ABrokerThatIsCutOffIsNotBelievedIfOthersAnswer) {
  FakeCluster cluster(2);
  cluster.AddTopic("t", 1);
  cluster.CutOff(1);
  cluster.RemoveTopic("t");
  cluster.AddTopic("t", 1);
  ConsumerOptions options = Options(cluster);
  options.client.bootstrap = {cluster.AddressOf(1)};
  const auto consumer = Consumer::Create(options);
  ASSERT_TRUE(consumer.ok()) << consumer.status();
  EXPECT_EQ((*consumer)->TopicId("t").value_or(0),
            cluster.Image().topics.at("t").topic_id);
  // Nobody else is left.
  cluster.Kill(2);
  EXPECT_EQ((*consumer)->PartitionCount("t").value_or(0), 1);
}

TEST(ConsumerTest, AMemberReadsAllAndCommits) {
  FakeCluster cluster(3);
  cluster.AddTopic("t", 4);
  Produce(cluster, 0, 200);
  {
    const auto member = NewMember(cluster);
    ExpectAll(Read(*member, 200), 200);
    EXPECT_TRUE(member->Close().ok());
  }
  EXPECT_EQ(cluster.Members("g"), 0);
  int64_t committed = 0;
  for (int p = 0; p < 4; ++p) {
    committed += cluster.CommittedOffset("g", {"t", p});
  }
  EXPECT_EQ(committed, 200);
  // The next one goes on from there.
  Produce(cluster, 200, 220);
  const auto next = NewMember(cluster);
  const auto records = Read(*next, 20);
  ASSERT_EQ(records.size(), 20u);
  for (const ConsumedRecord& record : records) {
    EXPECT_GE(std::stoi(record.record.value), 200);
  }
}

TEST_F(OnePartitionTest, WhatWasNotProcessedComesAgain) {
  Produce(cluster_, 0, 10);
  ConsumerOptions options = Options(cluster_, "g");
  options.topics = {"t"};
  options.max_records = 4;
  options.auto_commit = false;
  {
    auto consumer = Consumer::Create(options);
    ASSERT_EQ(Read(**consumer, 4).size(), 4u);
    ASSERT_TRUE((*consumer)->Commit().ok());
    ASSERT_EQ(Read(**consumer, 4).size(), 4u);
  }
  auto consumer = Consumer::Create(options);
  EXPECT_EQ(Read(**consumer, 1).at(0).offset, 4);
  // Back only after a Seek().
  ASSERT_TRUE((*consumer)->Seek({"t", 0}, 1).ok());
  ASSERT_TRUE((*consumer)->Commit().ok());
  EXPECT_EQ(cluster_.CommittedOffset("g", {"t", 0}), 1);
}

TEST_F(OnePartitionTest, CommitsByItselfOnlyWhatItIsToldWasProcessed) {
  Produce(cluster_, 0, 10);
  for (const bool is_processed : {false, true}) {
    ConsumerOptions options = Options(cluster_, "g");
    options.topics = {"t"};
    options.is_processed = [is_processed] { return is_processed; };
    auto consumer = Consumer::Create(options);
    ASSERT_TRUE(consumer.ok());
    EXPECT_EQ(Read(**consumer, 10).size(), 10u);
    ASSERT_TRUE((*consumer)->Poll(0).ok());
    EXPECT_TRUE((*consumer)->Close().ok());
    EXPECT_EQ(cluster_.CommittedOffset("g", {"t", 0}), is_processed ? 10 : -1);
  }
}

TEST_F(OnePartitionTest, GoesBackThoughALostCommitWasTaken) {
  Produce(cluster_, 0, 10);
  const TopicPartition where = {"t", 0};
  ConsumerOptions options = Options(cluster_, "g");
  options.auto_commit = false;
  auto consumer = Consumer::Create(options);
  ASSERT_TRUE((*consumer)->Assign({{where, 0}}).ok());
  ASSERT_TRUE((*consumer)->Commit({{where, 5}}).ok());
  for (const int64_t back : {5, 7}) {
    // Of a kind that is not tried again: there is one call.
    cluster_.Inject(Method::kCommitOffsets,
                    {.after = BrokerError(ErrorKind::kBadRequest, "lost")});
    EXPECT_FALSE((*consumer)->Commit({{where, 10}}).ok());
    EXPECT_EQ(cluster_.CommittedOffset("g", where), 10);
    cluster_.SetFaultHook(nullptr);
    ASSERT_TRUE((*consumer)->Seek(where, back).ok());
    ASSERT_TRUE((*consumer)->Commit().ok());
    EXPECT_EQ(cluster_.CommittedOffset("g", where), back);
  }
}

// A commit that may go back takes newer ones back if it comes late.
TEST_F(OnePartitionTest, AfterASeekAndALostCommitTheNextDoesNotGoBack) {
  const TopicPartition where = {"t", 0};
  ConsumerOptions options = Options(cluster_, "g");
  options.auto_commit = false;
  auto consumer = Consumer::Create(options);
  ASSERT_TRUE((*consumer)->Assign({{where, 0}}).ok());
  ASSERT_TRUE((*consumer)->Seek(where, 3).ok());
  ASSERT_TRUE((*consumer)->Commit().ok());
  cluster_.Inject(Method::kCommitOffsets,
                  {.before = BrokerError(ErrorKind::kBadRequest, "lost")});
  EXPECT_FALSE((*consumer)->Commit({{where, 5}}).ok());
  cluster_.SetFaultHook(nullptr);
  auto other = Consumer::Create(options);
  ASSERT_TRUE((*other)->Commit({{where, 9}}).ok());
  ASSERT_TRUE((*consumer)->Commit({{where, 7}}).ok());
  EXPECT_EQ(cluster_.CommittedOffset("g", where), 9);
}

TEST(ConsumerTest, MembersShareThePartitions) {
  FakeCluster cluster(2);
  cluster.AddTopic("t", 4);
  const auto first = NewMember(cluster);
  while (first->Assignment().size() != 4) ASSERT_TRUE(first->Poll(50).ok());
  // Both have to poll for the rebalance to end.
  std::atomic<bool> done = false;
  std::unique_ptr<Consumer> second;
  std::set<std::string> by_second;
  std::thread thread([&] {
    second = NewMember(cluster);
    while (!done) {
      auto records = second->Poll(50);
      ASSERT_TRUE(records.ok()) << records.status();
      for (const ConsumedRecord& record : *records) {
        by_second.insert(record.record.value);
      }
    }
  });
  while (first->Assignment().size() != 2) ASSERT_TRUE(first->Poll(50).ok());
  Produce(cluster, 0, 100);
  std::set<std::string> by_first;
  const auto total = [&cluster] {
    int64_t sum = 0;
    for (int p = 0; p < 4; ++p) {
      const int64_t offset = cluster.CommittedOffset("g", {"t", p});
      sum += offset < 0 ? 0 : offset;
    }
    return sum;
  };
  for (int i = 0; i < 400 && total() < 100; ++i) {
    auto records = first->Poll(50);
    ASSERT_TRUE(records.ok()) << records.status();
    for (const ConsumedRecord& record : *records) {
      by_first.insert(record.record.value);
    }
  }
  done = true;
  thread.join();
  EXPECT_EQ(by_first.size() + by_second.size(), 100u);
  EXPECT_FALSE(by_first.empty());
  EXPECT_FALSE(by_second.empty());
  // The first takes all over when the second leaves.
  EXPECT_TRUE(second->Close().ok());
  while (first->Assignment().size() != 4) ASSERT_TRUE(first->Poll(50).ok());
}

// Else a member with nothing to read could not be told from one that has not
// looked yet.
TEST_F(OnePartitionTest, WhatWasNotTakenYetIsNotNothing) {
  const auto first = NewMember(cluster_);
  // Heartbeats come from those who have joined.
  ASSERT_TRUE(cluster_.WaitUntil(
      [&] { return cluster_.Calls(Method::kHeartbeat) > 0; }));
  EXPECT_TRUE(first->Assignment().empty());
  EXPECT_FALSE(first->Obstacle().ok());
  ASSERT_TRUE(first->Poll(0).ok());
  EXPECT_EQ(first->Assignment().size(), 1u);
}

TEST(ConsumerTest, FollowsLeadersAndController) {
  FakeCluster cluster(3);
  cluster.AddTopic("t", 3);
  Produce(cluster, 0, 100);
  const auto member = NewMember(cluster);
  std::vector<ConsumedRecord> all = Read(*member, 100);
  std::atomic<int> calls = 0;
  cluster.SetFaultHook([&calls](Method method, BrokerId) {
    Fault fault;
    if (method == Method::kFetch && calls++ % 3 == 0) {
      fault.after = calls % 2 == 0 ? absl::UnavailableError("lost")
                                   : absl::CancelledError("the server ends");
    }
    return fault;
  });
  cluster.SetLeader({"t", 0}, 2);
  cluster.SetLeader({"t", 1}, 3);
  cluster.SetController(2);
  Produce(cluster, 100, 200);
  for (ConsumedRecord& record : Read(*member, 100)) {
    all.push_back(std::move(record));
  }
  ExpectAll(all, 200);
  EXPECT_TRUE(member->Close().ok());
}

TEST(ConsumerTest, ALeaderThatIsNotReadyHoldsUpNoOther) {
  FakeCluster cluster(3);
  cluster.AddTopic("t", 1);
  cluster.AddTopic("u", 1);
  cluster.SetLeader({"t", 0}, 2);
  Produce(cluster, 0, 10);
  cluster.Inject(Method::kListOffsets,
                 {.before = BrokerError(ErrorKind::kNotReady, "a new leader")});
  ConsumerOptions options = Options(cluster);
  options.client.call_timeout_ms = 60'000;
  auto consumer = Consumer::Create(options);
  ASSERT_TRUE(
      (*consumer)->Assign({{{"t", 0}, 0}, {{"u", 0}, std::nullopt}}).ok());
  ASSERT_EQ(Read(**consumer, 10).size(), 10u);
  // Only metadata tells who has it now.
  cluster.SetLeader({"t", 0}, 3);
  Produce(cluster, 10, 20);
  EXPECT_EQ(Read(**consumer, 10).size(), 10u);
}

TEST_F(OnePartitionTest, SaysWhatIsInTheWay) {
  Produce(cluster_, 0, 1);
  const auto member = NewMember(cluster_);
  EXPECT_FALSE(member->Obstacle().ok());  // it has not joined yet
  ASSERT_EQ(Read(*member, 1).size(), 1u);
  EXPECT_TRUE(member->Obstacle().ok()) << member->Obstacle();
  cluster_.SetLeader({"t", 0}, kNoBroker);
  EXPECT_TRUE(cluster_.WaitUntil([&] {
    EXPECT_TRUE(member->Poll(10).ok());
    return Is(member->Obstacle(), ErrorKind::kNoLeader);
  }));
  cluster_.SetLeader({"t", 0}, 1);
  EXPECT_TRUE(cluster_.WaitUntil([&] {
    EXPECT_TRUE(member->Poll(10).ok());
    return member->Obstacle().ok();
  }));
}

TEST(ConsumerTest, AMemberReportsATopicThatItHasNeverSeen) {
  FakeCluster cluster(1);
  const auto member = NewMember(cluster);
  const auto await_obstacle = [&](bool is_missing) {
    return cluster.WaitUntil([&] {
      EXPECT_TRUE(member->Poll(10).ok());
      return Is(member->Obstacle(), ErrorKind::kNoTopic) == is_missing;
    });
  };
  EXPECT_TRUE(await_obstacle(true));
  cluster.AddTopic("t", 1);
  EXPECT_TRUE(await_obstacle(false));
}

TEST(ConsumerTest, ReadsOnThoughTheOldControllerIsSilent) {
  FakeCluster cluster(2);
  cluster.AddTopic("t", 1);
  Produce(cluster, 0, 20);
  std::promise<void> over;  // what waits for it ends before the cluster does
  ConsumerOptions options = Options(cluster, "g");
  options.max_records = 1;
  auto consumer = Consumer::Create(options);
  ASSERT_TRUE((*consumer)->Assign({{{"t", 0}, 0}}).ok());
  ASSERT_EQ(Read(**consumer, 1).size(), 1u);
  const int before = cluster.Calls(Method::kCommitOffsets);
  cluster.SetFaultHook(
      [silent = over.get_future().share()](Method method, BrokerId broker) {
        if (method == Method::kCommitOffsets && broker == 1) silent.wait();
        return Fault();
      });
  cluster.SetController(2);
  EXPECT_EQ(Read(**consumer, 19).size(), 19u);
  // One for each record would have taken a second each.
  EXPECT_LE(cluster.Calls(Method::kCommitOffsets), before + 3);
  EXPECT_TRUE(cluster.WaitUntil([&] { return (*consumer)->Commit().ok(); }));
  EXPECT_EQ(cluster.CommittedOffset("g", {"t", 0}), 20);
}

TEST(ConsumerTest, CommitsByHandFindTheNewController) {
  FakeCluster cluster(2);
  cluster.AddTopic("t", 1);
  Produce(cluster, 0, 1);
  std::promise<void> over;  // what waits for it ends before the cluster does
  ConsumerOptions options = Options(cluster, "g");
  options.auto_commit = false;
  auto consumer = Consumer::Create(options);
  ASSERT_TRUE((*consumer)->Assign({{{"t", 0}, 0}}).ok());
  ASSERT_EQ(Read(**consumer, 1).size(), 1u);
  cluster.SetFaultHook(
      [silent = over.get_future().share()](Method method, BrokerId broker) {
        if (method == Method::kCommitOffsets && broker == 1) silent.wait();
        return Fault();
      });
  cluster.SetController(2);
  EXPECT_TRUE(cluster.WaitUntil([&] { return (*consumer)->Commit().ok(); }));
}

TEST_F(OnePartitionTest, WhoIsForgottenJoinsAgain) {
  Produce(cluster_, 0, 5);
  const auto member = NewMember(cluster_);
  ASSERT_EQ(Read(*member, 5).size(), 5u);
  cluster_.ForgetMembers("g");
  Produce(cluster_, 5, 10);
  // What it had not committed may come again.
  const auto records = Read(*member, 5);
  ASSERT_FALSE(records.empty());
  EXPECT_EQ(cluster_.Members("g"), 1);
}

TEST_F(OnePartitionTest, APollCanBeWoken) {
  auto consumer = Consumer::Create(Options(cluster_));
  ASSERT_TRUE((*consumer)->Assign({{{"t", 0}, 0}}).ok());
  std::thread thread([&] { (*consumer)->Wake(); });
  EXPECT_TRUE((*consumer)->Poll(600'000)->empty());
  thread.join();
}

TEST_F(OnePartitionTest, AnAnswerWithoutRecordsCanEndAPoll) {
  ConsumerOptions options = Options(cluster_);
  options.wakes_on_answers = true;
  auto consumer = Consumer::Create(options);
  ASSERT_TRUE((*consumer)->Assign({{{"t", 0}, std::nullopt}}).ok());
  while ((*consumer)->HighWatermarks().empty())
    ASSERT_TRUE((*consumer)->Poll(600'000)->empty());
  EXPECT_EQ((*consumer)->Positions().at({"t", 0}), 0);
}

TEST_F(OnePartitionTest, PollsThatAnswersEndDoNotDelayTheFirstCommit) {
  ConsumerOptions options = Options(cluster_, "g");
  options.wakes_on_answers = true;
  options.auto_commit_ms = 600'000;
  auto consumer = Consumer::Create(options);
  ASSERT_TRUE((*consumer)->Assign({{{"t", 0}, 0}}).ok());
  ASSERT_TRUE((*consumer)->Poll(600'000)->empty());
  Produce(cluster_, 0, 1);
  ASSERT_EQ(Read(**consumer, 1).size(), 1u);
  ASSERT_TRUE((*consumer)->Poll(0)->empty());
  EXPECT_EQ(cluster_.CommittedOffset("g", {"t", 0}), 1);
}

}  // namespace
}  // namespace quorate::broker
