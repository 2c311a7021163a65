#include "tools/quorate/verbs/broker/replica_moves.h"

#include "absl/status/statusor.h"
#include "broker/image/cluster_image.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tools/common/failure.h"

namespace quorate::tools {
namespace {

// The partition is moving from broker 2 to broker 3, which is down.
class ReplicaMovesTest : public testing::Test {
 protected:
  absl::StatusOr<ReplicaMoves> Plan(broker::BrokerId from,
                                    broker::BrokerId to) const {
    return PlanReplacement(image_, {{"t", 0}}, from, to);
  }
  absl::StatusOr<MoveProgress> Measure(const ReplicaMoves& moves) const {
    return MeasureMoves(image_, "t", planned_, moves);
  }

  const broker::TopicState planned_ = {
      .topic_id = 7,
      .config = {.replication_factor = 2},
      .partitions = {{.replicas = {1, 3, 2}, .leader = 1, .isr = {1, 2}}}};
  broker::ClusterImage image_ = {.brokers = {{1, {}}, {2, {}}, {4, {}}},
                                 .topics = {{"t", planned_}}};
  broker::PartitionState& state_ = image_.topics["t"].partitions[0];
};

TEST_F(ReplicaMovesTest, AMoveCanBeRepeatedOrCancelled) {
  EXPECT_EQ(Plan(2, 3).value(), (ReplicaMoves{{0, {1, 3}}}));
  EXPECT_EQ(Plan(3, 2).value(), (ReplicaMoves{{0, {1, 2}}}));
}

TEST_F(ReplicaMovesTest, AnotherBrokersMoveIsNotAwaited) {
  EXPECT_TRUE(Plan(5, 4).value().empty());
}

TEST_F(ReplicaMovesTest, EachRefusalNamesACommandThatWorks) {
  EXPECT_THAT(HintFor(Plan(2, 4).status()),
              testing::EndsWith("reassign t --partition 0 --from 3 --to 4"));
  EXPECT_EQ(Plan(3, 4).value(), (ReplicaMoves{{0, {1, 4}}}));
  EXPECT_THAT(HintFor(Plan(3, 1).status()),
              testing::EndsWith("reassign t --partition 0 --from 3 --to 2"));
  image_.brokers = {{1, {}}};
  EXPECT_THAT(HintFor(Plan(3, 1).status()), testing::HasSubstr("a new id"));
}

TEST_F(ReplicaMovesTest, ProgressNamesTheBrokersThatAreMissing) {
  image_.brokers.erase(2);
  EXPECT_EQ(Measure({{0, {1, 3}}})->obstacles, "; broker 3 is down");
  state_.leader = broker::kNoBroker;
  EXPECT_EQ(Measure({{0, {1, 3}}})->obstacles,
            "; broker 2 is down; broker 3 is down");
}

TEST_F(ReplicaMovesTest, OnlyANewerImageShowsThatAMoveWasDiverted) {
  EXPECT_TRUE(Measure({{0, {1, 4}}})->diverted.empty());
  ++state_.leader_epoch;
  EXPECT_EQ(Measure({{0, {1, 4}}})->diverted, (ReplicaMoves{{0, {1, 3}}}));
  EXPECT_TRUE(Measure({{0, {1, 3}}})->diverted.empty());
}

TEST_F(ReplicaMovesTest, ARecreatedTopicEndsTheWait) {
  ++image_.topics["t"].topic_id;
  EXPECT_EQ(KindOf(Measure({{0, {1, 3}}}).status()), "NoTopic");
}

}  // namespace
}  // namespace quorate::tools
