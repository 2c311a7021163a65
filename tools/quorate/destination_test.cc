#include "tools/quorate/destination.h"

#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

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
    given_.directory_variable = local_;
  }

  Destination Resolve() const { return ResolveDestination(given_); }

  const std::string local_ = testing::TempDir() + "/cluster";
  DestinationOptions given_;
};

TEST_F(DestinationTest, EachFlagSwitchesAllVariablesOff) {
  given_.endpoints_variable = "b:1";
  given_.brokers_variable = "c:1";
  const auto names = [](const DestinationOptions& given) {
    const Destination to = ResolveDestination(given);
    std::string all;
    for (const Setting& setting : {to.members, to.brokers, to.directory})
      all += setting.IsSet() ? setting.name + " " : "";
    return all;
  };
  EXPECT_EQ(names(given_), "QUORATE_ENDPOINTS QUORATE_BROKERS QUORATE_DIR ");
  std::vector<DestinationOptions> with(4, given_);
  with[0].endpoints = {"d:1"};
  with[1].brokers = {"d:1"};
  with[2].directory = "d";
  with[3].pin_file = "d";
  EXPECT_EQ(names(with[0]), "--endpoints ");
  EXPECT_EQ(names(with[1]), "--brokers ");
  EXPECT_EQ(names(with[2]), "--dir ");
  EXPECT_EQ(names(with[3]), names(given_));
}

TEST_F(DestinationTest, OtherEndpointsNeverLeadToWhatAVariableNames) {
  given_.endpoints = {"b:1, http://b:2,", "b:1"};
  given_.brokers_variable = "c:1";
  EXPECT_THAT(Resolve().member_addresses.value(), ElementsAre("b:1", "b:2"));
  EXPECT_EQ(KindOf(Resolve().local_cluster.status()), "Usage");
  EXPECT_THAT(Resolve().broker_addresses.value(), ElementsAre());
  given_.brokers = {"b:3"};
  EXPECT_THAT(Resolve().broker_addresses.value(), ElementsAre("b:3"));
}

TEST_F(DestinationTest, AFlagSwitchesTheLocalClustersBrokersOff) {
  EXPECT_THAT(Resolve().broker_addresses.value(), ElementsAre("a:2"));
  given_.endpoints = {"a:1"};
  EXPECT_EQ(Resolve().local_cluster.value(), local_);
  EXPECT_THAT(Resolve().broker_addresses.value(), ElementsAre());
}

TEST_F(DestinationTest, AListIsLocalIfItHasOnlyTheClustersServers) {
  given_.endpoints_variable = "a:1";
  given_.brokers_variable = "a:2,b:2";
  EXPECT_TRUE(Resolve().members.is_local);
  EXPECT_FALSE(Resolve().brokers.is_local);
}

TEST_F(DestinationTest, AVariableThatHoldsNoClusterNamesNothing) {
  given_.endpoints_variable = "b:1";
  EXPECT_EQ(Resolve().stale_directory, "");
  given_.directory_variable = local_ + "/gone";
  EXPECT_EQ(Resolve().stale_directory, local_ + "/gone");
  EXPECT_FALSE(Resolve().directory.IsSet());
  EXPECT_THAT(Resolve().broker_addresses.value(), ElementsAre());
}

TEST_F(DestinationTest, AParentsFlagBindsAChildThatNamesNothingItself) {
  const std::string id(16, 'e');
  DestinationOptions parent = given_;
  EXPECT_THAT(parent.VariablesForChild(id), testing::IsEmpty());
  parent.endpoints = {"b:1"};
  given_.parent_variable = parent.VariablesForChild(id).begin()->second.value();
  EXPECT_EQ(Resolve().parent_ensemble, id);
  std::vector<DestinationOptions> children(4, given_);
  children[0].directory = local_;
  children[1].directory_variable = "other";
  children[2].endpoints_variable = "c:1";
  children[3].brokers_variable = "c:2";
  for (const DestinationOptions& child : children)
    EXPECT_EQ(ResolveDestination(child).parent_ensemble, "");
}

TEST_F(DestinationTest, TakesTheCertificatesOfTheServersThatItUses) {
  ClusterFile cluster = LoadCluster(local_).value();
  cluster.brokers.push_back(
      {.id = 2, .address = "127.0.0.1:2", .metrics = "a:5"});
  ASSERT_TRUE(SaveCluster(local_, cluster).ok());
  const std::string own = TlsDirectory(local_) + "/ca.pem";
  std::filesystem::create_directory(TlsDirectory(local_));
  std::ofstream(own) << "a certificate";
  const std::string gone = local_ + "/gone";
  const TlsFiles set = {"set.pem", "set.key", "set-ca.pem"};
  const struct {
    DestinationOptions given;
    std::string ca;
  } cases[] = {
      {{.tls_variables = set}, set.ca},
      {{.tls = {.ca = "flag"}, .tls_variables = set}, "flag"},
      {{.directory = local_, .tls_variables = set}, own},
      {{.directory_variable = local_, .tls_variables = set}, own},
      {{.endpoints = {"a:1"},
        .directory_variable = local_,
        .tls_variables = set},
       own},
      {{.endpoints = {"b:1"},
        .directory_variable = local_,
        .tls_variables = set},
       set.ca},
      {{.endpoints_variable = "b:1",
        .directory_variable = gone,
        .tls_variables = set},
       set.ca},
      {{.brokers = {"a:2"}, .directory_variable = local_, .tls_variables = set},
       own},
      {{.brokers = {"localhost:2"},
        .directory_variable = local_,
        .tls_variables = set},
       own},
      {{.brokers = {"alias:2"}, .directory_variable = local_}, own},
      {{.brokers = {"b:2"}, .directory = local_, .tls_variables = set}, own},
      {{.brokers = {"b:2"}, .directory_variable = local_, .tls_variables = set},
       set.ca},
      {{.brokers = {"b:2"}, .directory_variable = gone, .tls_variables = set},
       set.ca},
      {{.brokers_variable = "b:2",
        .directory_variable = gone,
        .tls_variables = set},
       set.ca},
      {{.brokers_variable = "b:2",
        .directory_variable = local_,
        .tls_variables = set},
       own},
  };
  for (const auto& each : cases)
    EXPECT_EQ(ResolveDestination(each.given).tls.ca, each.ca) << &each - cases;
}

TEST_F(DestinationTest, OnlyFlagsAreRepeated) {
  EXPECT_EQ(given_.Flags(), "");
  given_.endpoints = {"a:1", "b:1"};
  given_.pin_file = "my pin";
  EXPECT_EQ(given_.Flags(), " --endpoints a:1,b:1 --pin-file 'my pin'");
  const DestinationOptions secure = {.tls = {.ca = "c", .roles = "member=any"}};
  EXPECT_EQ(secure.Flags(), " --tls-ca c --tls-roles member=any");
}

TEST_F(DestinationTest, TheDefaultIsUsedOnlyIfNothingIsSet) {
  given_ = {};
  EXPECT_THAT(Resolve().member_addresses.value(),
              ElementsAre("127.0.0.1:7400"));
  given_.endpoints_variable = "";
  EXPECT_EQ(KindOf(Resolve().member_addresses.status()), "Usage");
}

}  // namespace
}  // namespace quorate::tools
