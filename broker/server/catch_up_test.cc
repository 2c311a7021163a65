#include "broker/server/catch_up.h"

#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "broker/image/broker_report.h"
#include "broker/image/cluster_image.h"
#include "broker/server/status_page.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace quorate::broker {
namespace {

// Broker 1 has just started. Broker 2 runs, and broker 3 is down.
class CatchUpTest : public testing::Test {
 protected:
  static constexpr uint64_t kTopicId = 7;

  static PartitionState State(BrokerId leader, std::vector<BrokerId> isr) {
    return {.replicas = {1, 2, 3}, .leader = leader, .isr = std::move(isr)};
  }
  // Returns the answer of /readyz after an image with these partitions.
  std::string Apply(std::vector<PartitionState> partitions) {
    ClusterImage image = {.brokers = {{1, {}}, {2, {}}}};
    image.topics["t"] = {kTopicId, {}, std::move(partitions)};
    facts_.image = std::make_shared<const ClusterImage>(image);
    catch_up_.Observe(1, image, report_, now_ms_);
    return Ask();
  }
  std::string Ask() const {
    const Readiness answer = catch_up_.Judge(facts_, now_ms_);
    return (answer.is_ready ? "200 " : "503 ") + answer.text;
  }

  const PartitionState behind_ = State(2, {2});
  const PartitionState in_sync_ = {
      .replicas = {1, 2, 3}, .leader = 2, .leader_epoch = 1, .isr = {1, 2}};
  StatusFacts facts_ = {.id = 1, .is_registered = true};
  BrokerReport report_;
  int64_t now_ms_ = 100;
  CatchUp catch_up_;
};

TEST_F(CatchUpTest, WaitsUntilEachReplicaHasBeenInSyncOnce) {
  EXPECT_EQ(Apply({behind_, behind_}), "503 2 replicas are not in sync yet\n");
  EXPECT_EQ(Apply({in_sync_, behind_}), "503 1 replica is not in sync yet\n");
  EXPECT_FALSE(catch_up_.is_done());
  EXPECT_EQ(Apply({in_sync_, in_sync_}), "200 ok\n");
  EXPECT_TRUE(catch_up_.is_done());
  EXPECT_EQ(Apply({behind_, behind_, behind_}), "200 ok\n");
  facts_.is_registered = false;
  EXPECT_EQ(Ask(), "503 not registered with the ensemble\n");
}

TEST_F(CatchUpTest, IsNotReadyWhileTheFirstImageIsApplied) {
  EXPECT_EQ(Apply({}), "200 ok\n");
  EXPECT_FALSE(CatchUp().Judge(facts_, now_ms_).is_ready);
}

TEST_F(CatchUpTest, StopsWaitingForReplicasThatWereMovedOrDeleted) {
  Apply({behind_, behind_});
  EXPECT_EQ(Apply({{.replicas = {2}, .leader = 2, .isr = {2}}}), "200 ok\n");
}

TEST_F(CatchUpTest, IsJudgedAgainWhenALeaderAppears) {
  EXPECT_THAT(Apply({State(kNoBroker, {3})}),
              testing::StartsWith("200 ok; 1 partition has no leader"));
  EXPECT_EQ(Apply({behind_}), "503 1 replica is not in sync yet\n");
}

TEST_F(CatchUpTest, WaitsThroughAFailoverButNotForALostCopy) {
  EXPECT_THAT(Apply({State(kNoBroker, {1, 2})}), testing::StartsWith("503"));
  now_ms_ += CatchUp::kSettleMs;
  EXPECT_THAT(Apply({State(kNoBroker, {1, 2})}),
              testing::StartsWith("200 ok; 1 partition has no leader"));
  EXPECT_FALSE(catch_up_.is_done());
}

TEST_F(CatchUpTest, ALostLogIsNotInSyncWhateverTheImageSays) {
  Apply({behind_});
  report_.lost_logs = {{kTopicId, 0}};
  EXPECT_EQ(Apply({in_sync_}), "503 1 replica is not in sync yet\n");
}

TEST_F(CatchUpTest, AFollowerTrustsItsFirstIsrOnlyOnceItHasLasted) {
  const PartitionState led = State(1, {1, 2});
  EXPECT_EQ(Apply({led, in_sync_}), "503 1 replica is not in sync yet\n");
  now_ms_ += CatchUp::kSettleMs;
  EXPECT_EQ(Apply({led, in_sync_}), "200 ok\n");
}

TEST_F(CatchUpTest, NamesAFullDisk) {
  facts_.is_disk_full = true;
  EXPECT_THAT(Apply({behind_}), testing::ContainsRegex("^503.*disk is full"));
  EXPECT_THAT(Apply({in_sync_}), testing::ContainsRegex("^200.*disk is full"));
}

}  // namespace
}  // namespace quorate::broker
