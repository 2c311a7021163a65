#include "broker/adopt/reconcile.h"

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "broker/adopt/inventory.h"
#include "broker/image/cluster_image.h"
#include "broker/image/rules.h"
#include "gtest/gtest.h"

namespace quorate::broker {
namespace {

using Ids = std::vector<BrokerId>;

class ReconcileTest : public testing::Test {
 protected:
  ReconcileTest() {
    for (const BrokerId id : {1, 2, 3}) {
      inventories_[id].directory_id = "dir" + std::to_string(id);
    }
    stored_["t"] = {.topic_id = 7,
                    .config = {.replication_factor = 3},
                    .partitions = {{.replicas = {1, 2, 3},
                                    .leader = 1,
                                    .leader_epoch = 2,
                                    .isr = {1}}}};
  }

  void SetLog(BrokerId id, int64_t high_watermark, int64_t end,
              std::map<int64_t, int32_t> epochs) {
    inventories_[id].logs["t-0"] = {7, true, high_watermark, end,
                                    std::move(epochs)};
  }
  PartitionState Partition() {
    PartitionState state =
        Reconcile(stored_, inventories_).at("t").topic.partitions.at(0);
    EXPECT_TRUE(CheckPartition(state).ok());
    return state;
  }

  std::map<std::string, TopicState> stored_;
  Inventories inventories_;
};

TEST_F(ReconcileTest, TheLogsDecideWhoIsInSync) {
  SetLog(1, 10, 30, {{0, 2}});
  SetLog(2, 20, 20, {{10, 900'000}});
  SetLog(3, 15, 20, {{10, 900'000}});
  const PartitionState state = Partition();
  EXPECT_EQ(state.isr, (Ids{2, 3}));
  EXPECT_EQ(state.isr_directories, (std::vector<std::string>{"dir2", "dir3"}));
  EXPECT_EQ(state.leader, kNoBroker);
  EXPECT_GT(state.leader_epoch, 900'000);
}

TEST_F(ReconcileTest, ALaggingCheckpointDoesNotHideTheLongestLog) {
  SetLog(1, 20, 20, {{0, 2}});
  SetLog(2, 15, 25, {{0, 2}});
  EXPECT_EQ(Partition().isr, Ids{2});
}

TEST_F(ReconcileTest, ATailThatWasNeverCommittedLoses) {
  SetLog(1, 20, 20, {{0, 2}});
  SetLog(2, 10, 25, {{0, 2}, {10, 3}});
  EXPECT_EQ(Partition().isr, Ids{1});
}

TEST_F(ReconcileTest, ALogThatRetentionEmptiedBeatsAnOldOne) {
  SetLog(1, 10, 10, {{0, 2}});
  SetLog(2, 50, 50, {});
  EXPECT_EQ(Partition().isr, Ids{2});
}

TEST_F(ReconcileTest, AReplicaThatWasMovedStaysWhereItIs) {
  for (const BrokerId id : {1, 2, 4}) SetLog(id, 10, 10, {{0, 2}});
  EXPECT_EQ(Partition().replicas, (Ids{1, 2, 4}));
  SetLog(3, 5, 5, {{0, 2}});
  EXPECT_EQ(Partition().replicas, (Ids{1, 2, 4, 3}));
}

TEST_F(ReconcileTest, NobodyLeadsInPlaceOfADamagedOrAbsentCopy) {
  inventories_[2].logs["t-0"] = {.topic_id = 7};
  inventories_.erase(3);
  EXPECT_EQ(Partition().isr, (Ids{2, 3}));
}

TEST_F(ReconcileTest, RebuildsTopicsThatAreNewerThanTheMetadata) {
  SetLog(1, 10, 10, {{0, 2}});
  for (const char* name : {"t-0", "t-1", "u-0"}) {
    for (const BrokerId id : {2, 3}) {
      inventories_[id].logs[name] = {9, true, 1, 1, {{0, 0}}};
    }
  }
  const auto topics = Reconcile(stored_, inventories_);
  for (const auto& [name, result] : topics) {
    EXPECT_TRUE(result.is_new) << name;
    EXPECT_EQ(result.topic.topic_id, 9u);
    EXPECT_EQ(result.topic.config.replication_factor, 2);
    EXPECT_EQ(result.topic.partitions.size(), name == "t" ? 2u : 1u);
    EXPECT_EQ(result.topic.partitions[0].isr, (Ids{2, 3}));
  }
  EXPECT_EQ(topics.size(), 2u);
}

TEST_F(ReconcileTest, AnInventorySurvivesItsZnode) {
  SetLog(1, 10, 25, {{0, 2}, {10, 3}});
  inventories_[1].max_producer_id = 1'234;
  EXPECT_EQ(ParseInventory(FormatInventory(inventories_[1])).value(),
            inventories_[1]);
  for (const char* bad :
       {"", "{}", R"({"directory":"","max_producer_id":0,"logs":[[]]})"}) {
    EXPECT_FALSE(ParseInventory(bad).ok()) << bad;
  }
}

}  // namespace
}  // namespace quorate::broker
