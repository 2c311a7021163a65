#include "coord/replica/reads/queries.h"

#include <cstddef>
#include <string>

#include "coord/replica/error.h"
#include "coord/tree/error.h"
#include "coord/tree/testing/test_member.h"
#include "gtest/gtest.h"

namespace quorate::replica {
namespace {

class ListingTest : public testing::Test {
 protected:
  Answer Ask(const Query& query, size_t max_names) {
    return AnswerQuery(member_.state(), {}, tree::TestMember::kSession, query,
                       max_names, cache_);
  }

  tree::TestMember member_;
  AnswerCache cache_;
};

TEST_F(ListingTest, TooManyChildrenAreRefusedAndLeaveNoWatch) {
  for (const char* path : {"/a", "/a/1", "/a/2", "/a/3"}) member_.Create(path);
  EXPECT_TRUE(Ask(GetChildren{"/a"}, 3).status.ok());
  const Answer refused = Ask(GetChildren{"/a", /*watch=*/true}, 2);
  EXPECT_EQ(ErrorKindOf(refused.status), ErrorKind::kBadRequest);
  EXPECT_EQ(tree::LimitOf(refused.status), "listing");
  EXPECT_FALSE(refused.watch.has_value());
  EXPECT_TRUE(Ask(GetData{"/a"}, 2).status.ok());
}

TEST_F(ListingTest, ExistsLeavesNoWatchThatWouldNeverFire) {
  tree::CreateRequest create = tree::MakeCreate("/a");
  create.acl = {{tree::kRead, {"ip", "10.0.0.1"}}};
  ASSERT_TRUE(member_.Ask(create).status.ok());
  EXPECT_TRUE(Ask(Exists{.path = "/a", .check_acl = false}, 1).status.ok());
  const Answer refused =
      Ask(Exists{.path = "/a", .watch = true, .check_acl = false}, 1);
  EXPECT_EQ(tree::ErrorCodeOf(refused.status), tree::ErrorCode::kNoAuth);
  EXPECT_FALSE(refused.watch.has_value());
}

TEST_F(ListingTest, ALongNameCountsAsSeveral) {
  member_.Create("/a");
  ASSERT_TRUE(member_.Create("/a/" + std::string(4'000, 'x')).status.ok());
  EXPECT_EQ(tree::LimitOf(Ask(GetChildren{"/a"}, 20).status), "listing");
}

TEST_F(ListingTest, OnlyMatchingEphemeralsCount) {
  for (const char* path : {"/a", "/b1", "/b2", "/b3"})
    member_.Create(path, "", tree::CreateMode::kEphemeral);
  EXPECT_EQ(tree::LimitOf(Ask(GetEphemerals{"/"}, 5).status), "listing");
  EXPECT_TRUE(Ask(GetEphemerals{"/a"}, 5).status.ok());
}

TEST(MaxListedNamesTest, FollowsTheElectionTimeoutAboveAFloor) {
  EXPECT_EQ(MaxListedNames(15, false), MaxListedNames(500, false));
  EXPECT_EQ(MaxListedNames(1'000, false), 2 * MaxListedNames(500, false));
  EXPECT_GT(MaxListedNames(500, true), MaxListedNames(500, false));
}

}  // namespace
}  // namespace quorate::replica
