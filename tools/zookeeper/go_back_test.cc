#include "tools/zookeeper/go_back.h"

#include <cstdint>
#include <vector>

#include "absl/strings/str_cat.h"
#include "gtest/gtest.h"

namespace quorate::tools::zk {
namespace {

// ZooKeeper has the servers 1 to 3. A member's address follows its last digit.
bool Overlap(const std::vector<uint64_t>& voters) {
  std::vector<consensus::Member> members;
  members.reserve(voters.size());
  for (const uint64_t id : voters)
    members.push_back({{id}, {id}, absl::StrCat("host", id % 10, ":1"), true});
  Plan plan;
  plan.voters = {{"host1", 1}, {"host2", 1}, {"host3", 1}};
  plan.voter_ids = {1, 2, 3};
  return QuorumsOverlap(
      consensus::Configuration::Found({1, 1}, members, {.min_voters = 1}),
      plan);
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

}  // namespace
}  // namespace quorate::tools::zk
