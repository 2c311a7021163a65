#include "tools/quorate/destination.h"

#include <filesystem>
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tools/cluster/cluster_file.h"
#include "tools/common/failure.h"

namespace quorate::tools {
namespace {

using ::testing::ElementsAre;

// QUORATE_DIR names a cluster with the member a:1 and the broker a:2.
class DestinationTest : public testing::Test {
 protected:
  void SetUp() override {
    std::filesystem::create_directory(local_);
    ClusterFile cluster;
    cluster.members.push_back({.id = 1, .address = "a:1", .metrics = "a:3"});
    cluster.brokers.push_back({.id = 1, .address = "a:2", .metrics = "a:4"});
    ASSERT_TRUE(SaveCluster(local_, cluster).ok());
    named_.directory_variable = local_;
  }

  const std::string local_ = testing::TempDir() + "/cluster";
  Destination named_;
};

TEST_F(DestinationTest, OtherEndpointsNeverLeadToWhatAVariableNames) {
  named_.endpoints = {"b:1, http://b:2,", "b:1"};
  named_.brokers_variable = "c:1";
  EXPECT_THAT(named_.Members().value(), ElementsAre("b:1", "b:2"));
  EXPECT_EQ(KindOf(named_.Directory().status()), "Usage");
  EXPECT_THAT(named_.Brokers({}).value(), ElementsAre());
  EXPECT_THAT(named_.Brokers({"b:3"}).value(), ElementsAre("b:3"));
}

TEST_F(DestinationTest, AFlagSwitchesTheLocalClustersBrokersOff) {
  EXPECT_THAT(named_.Brokers({}).value(), ElementsAre("a:2"));
  named_.endpoints = {"a:1"};
  EXPECT_EQ(named_.Directory().value(), local_);
  EXPECT_THAT(named_.Brokers({}).value(), ElementsAre());
}

TEST_F(DestinationTest, AVariableThatHoldsNoClusterNamesNothing) {
  named_.endpoints_variable = "b:1";
  EXPECT_FALSE(named_.HasStaleDirectory());
  named_.directory_variable = local_ + "/gone";
  EXPECT_TRUE(named_.HasStaleDirectory());
  EXPECT_THAT(named_.Brokers({}).value(), ElementsAre());
}

TEST_F(DestinationTest, OnlyFlagsAreRepeated) {
  EXPECT_EQ(named_.Flags(), "");
  named_.endpoints = {"a:1", "b:1"};
  named_.pin_file = "my pin";
  EXPECT_EQ(named_.Flags(), " --endpoints a:1,b:1 --pin-file 'my pin'");
}

TEST_F(DestinationTest, TheDefaultIsUsedOnlyIfNothingIsSet) {
  named_ = {};
  EXPECT_THAT(named_.Members().value(), ElementsAre("127.0.0.1:7400"));
  named_.endpoints_variable = "";
  EXPECT_EQ(KindOf(named_.Members().status()), "Usage");
}

}  // namespace
}  // namespace quorate::tools
