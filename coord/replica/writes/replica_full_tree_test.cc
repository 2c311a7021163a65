// A tree that has reached Options::max_tree_bytes.

#include <cstdint>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "coord/consensus/state/requests.h"
#include "coord/replica/testing/harness.h"
#include "coord/tree/error.h"
#include "gtest/gtest.h"

namespace quorate::replica {
namespace {

struct FullTreeTest : testing::Test {
  static constexpr uint64_t kLimit = 20'000;
  static constexpr auto kOk = tree::ErrorCode::kOk;
  static constexpr auto kFull = tree::ErrorCode::kQuotaExceeded;

  static Options Limited() {
    Options options;
    options.max_tree_bytes = kLimit;
    return options;
  }
  // The leader checks all of these before it has applied any.
  FullTreeTest() {
    harness.Write(client, ++request_id, CreateOf("/a", std::string(900, 'x')));
    for (int i = 0; i < 200; ++i) {
      harness.Write(
          client, ++request_id,
          CreateOf(absl::StrCat("/a/", i), "",
                   static_cast<tree::CreateMode>(i < 40 ? i % 2 : 0)));
    }
    harness.Advance(100);
  }
  tree::ErrorCode Do(tree::RequestBody body) {
    const int64_t tag = harness.Write(client, ++request_id, std::move(body));
    harness.Advance(100);
    return tree::ErrorCodeOf(harness.ReplyTo(client, tag).status);
  }
  uint64_t Bytes() { return harness.member(follower).counters().tree_bytes; }

  Harness harness{3, Limited()};
  const int leader = harness.Elect();
  const int follower = harness.Follower();
  const ConnectionId client = harness.Open(follower);
  const uint64_t empty_bytes = Bytes();
  const tree::Acl other_acl = {{tree::kDelete, {"world", "anyone"}},
                               {tree::kRead, {"ip", "10.0.0.1"}}};
  int64_t request_id = 0;
};

TEST_F(FullTreeTest, RefusesEveryKindOfGrowth) {
  EXPECT_LE(Bytes(), kLimit);
  EXPECT_GT(Bytes(), kLimit - 200);
  const std::string data(300, 'x');
  EXPECT_EQ(Do(CreateOf("/" + data)), kFull);
  EXPECT_EQ(Do(tree::SetDataRequest{"/a/0", data}), kFull);
  EXPECT_EQ(Do(tree::SetAclRequest{"/a", other_acl}), kFull);
  EXPECT_EQ(
      Do(tree::MultiRequest{{tree::CheckRequest{"/a"}, CreateOf("/b", data)}}),
      kFull);
  EXPECT_EQ(std::get<tree::TxnResult>(harness.LastReply(client).result)
                .multi.at(1)
                .error,
            kFull);
}

TEST_F(FullTreeTest, TakesWhatDoesNotGrowIt) {
  const std::string data(900, 'y');
  EXPECT_TRUE(harness.WelcomeOf(harness.Open(leader)).has_value());
  EXPECT_EQ(Do(CreateOf("/a", data)), tree::ErrorCode::kNodeExists);
  EXPECT_EQ(Do(tree::SetDataRequest{"/a", data}), kOk);
  EXPECT_EQ(Do(tree::SetAclRequest{"/a", tree::OpenAcl()}), kOk);
  EXPECT_EQ(Do(tree::MultiRequest{{CreateOf("/a/x", data),
                                   tree::DeleteRequest{"/a/0"},
                                   tree::SetDataRequest{"/a", ""}}}),
            kOk);
}

TEST_F(FullTreeTest, LocksAndElectionsUseABoundedReserve) {
  constexpr auto kEphemeral = tree::CreateMode::kEphemeral;
  EXPECT_EQ(Do(CreateOf("/election", "", tree::CreateMode::kContainer)), kOk);
  EXPECT_EQ(Do(tree::MultiRequest{{CreateOf("/election/leader", "", kEphemeral),
                                   tree::SetDataRequest{"/a/0", "10"}}}),
            kOk);
  EXPECT_EQ(Do(tree::MultiRequest{
                {CreateOf("/lock", "", kEphemeral), CreateOf("/stored")}}),
            kFull);
  int locks = 0;
  while (locks < 100 &&
         Do(CreateOf(absl::StrCat("/lock", locks), "", kEphemeral)) == kOk) {
    ++locks;
  }
  EXPECT_GT(locks, 0);
  EXPECT_LE(Bytes(), kLimit + kLimit / 16);
  EXPECT_EQ(Do(tree::DeleteRequest{"/lock0"}), kOk);
  EXPECT_EQ(Do(CreateOf("/lock0", "", kEphemeral)), kOk);
}

TEST_F(FullTreeTest, ContainersOfRefusedCreatesLeaveTheReserve) {
  constexpr auto kContainer = tree::CreateMode::kContainer;
  const auto lock = CreateOf("/lock", "", tree::CreateMode::kEphemeral);
  ASSERT_EQ(Do(CreateOf("/has_data", "x", kContainer)), kOk);
  for (int job = 0; job < 20; ++job) {
    const std::string parent = absl::StrCat("/j", job);
    harness.Write(client, ++request_id, CreateOf(parent, "", kContainer));
    harness.Write(client, ++request_id, CreateOf(parent + "/state"));
  }
  ASSERT_EQ(Do(lock), kFull);
  harness.Advance(2'000);
  EXPECT_EQ(Do(lock), kOk);
  EXPECT_EQ(Do(tree::CheckRequest{"/has_data"}), kOk);
}

TEST_F(FullTreeTest, AnUnusedContainerStaysWhileTheTreeHasCapacity) {
  ASSERT_EQ(Do(tree::SetDataRequest{"/a", ""}), kOk);
  ASSERT_EQ(Do(CreateOf("/unused", "", tree::CreateMode::kContainer)), kOk);
  harness.Advance(3'000);
  EXPECT_EQ(Do(tree::CheckRequest{"/unused"}), kOk);
}

TEST_F(FullTreeTest, TheLeaderKnowsWhatEachMemberCanHold) {
  harness.Join(4);
  harness.Advance(3'000);
  const auto facts = consensus::AdmissionFactsOf(harness.member(leader).core())
                         .value_or(consensus::AdmissionFacts());
  EXPECT_EQ(facts.tree_bytes, Bytes());
  ASSERT_EQ(facts.members.size(), 4u);
  for (const consensus::MemberFacts& member : facts.members) {
    EXPECT_EQ(member.max_tree_bytes, kLimit);
  }
}

TEST_F(FullTreeTest, DeletingGivesEveryByteBack) {
  ASSERT_EQ(Do(tree::SetDataRequest{"/a", ""}), kOk);
  ASSERT_EQ(Do(tree::SetAclRequest{"/a", other_acl}), kOk);
  ASSERT_EQ(Do(tree::DeleteRecursiveRequest{"/a"}), kOk);
  EXPECT_EQ(Bytes(), empty_bytes);
  EXPECT_EQ(Do(CreateOf("/b", std::string(18'000, 'x'))), kOk);
}

TEST_F(FullTreeTest, HasTheSameSizeWhenLoadedFromASnapshot) {
  const uint64_t before = Bytes();
  ASSERT_TRUE(harness.member(follower).TakeSnapshot().ok());
  harness.Settle();
  harness.Crash(follower);
  harness.Restart(follower);
  EXPECT_EQ(Bytes(), before);
}

}  // namespace
}  // namespace quorate::replica
