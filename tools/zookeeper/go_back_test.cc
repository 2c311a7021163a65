#include "tools/zookeeper/go_back.h"

#include <cstdint>
#include <string>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "gtest/gtest.h"

namespace quorate::tools::zk {
namespace {

// ZooKeeper has the servers 1 to 3. A member's address follows its last digit.
// This machine has server 1 and the first voter.
bool Overlap(const std::vector<uint64_t>& voters,
             const std::vector<server::HostPort>& servers = {
                 {"host1", 1}, {"host2", 1}, {"host3", 1}}) {
  std::vector<consensus::Member> members;
  members.reserve(voters.size());
  for (const uint64_t id : voters)
    members.push_back({{id}, {id}, absl::StrCat("host", id % 10, ":1"), true});
  Plan plan;
  plan.options.resolve = [](const std::string& host) {
    return absl::StartsWith(host, "host") ? "10.0.0." + host.substr(4) : host;
  };
  plan.voters = servers;
  plan.voter_ids = {1, 2, 3};
  return QuorumsOverlap(
      consensus::Configuration::Found({1, 1}, members, {.min_voters = 1}),
      {voters.front()}, plan);
}

TEST(GoBackTest, ZooKeepersElectionIsTrustedOnlyIfItMeetsEveryQuorum) {
  EXPECT_TRUE(Overlap({1, 2, 3}));
  EXPECT_TRUE(Overlap({1, 2, 13}));
  EXPECT_TRUE(Overlap({1, 2}));
  EXPECT_TRUE(Overlap({1, 2, 3, 4}));
  EXPECT_FALSE(Overlap({1}));
  EXPECT_FALSE(Overlap({1, 2, 4}));
  EXPECT_FALSE(Overlap({1, 2, 3, 4, 5}));
}

TEST(GoBackTest, AReplacedMemberIsFoundHoweverItsMachineIsListed) {
  EXPECT_TRUE(
      Overlap({11, 2, 3}, {{"0.0.0.0", 1}, {"host2", 1}, {"host3", 1}}));
  EXPECT_TRUE(
      Overlap({1, 12, 3}, {{"0.0.0.0", 1}, {"10.0.0.2", 1}, {"host3", 1}}));
  EXPECT_FALSE(
      Overlap({1, 12, 3}, {{"0.0.0.0", 1}, {"host2", 2}, {"host3", 1}}));
  EXPECT_FALSE(
      Overlap({11, 14, 3}, {{"0.0.0.0", 1}, {"host2", 1}, {"host3", 1}}));
}

}  // namespace
}  // namespace quorate::tools::zk
