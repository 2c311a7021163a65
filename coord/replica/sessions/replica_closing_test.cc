// Sessions whose end is more work than a member does at once.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "coord/replica/error.h"
#include "coord/replica/testing/three_members.h"
#include "coord/tree/error.h"
#include "coord/tree/txn/work.h"
#include "gtest/gtest.h"

namespace quorate::replica {
namespace {

struct ClosingTest : ThreeMembers {
  // Long paths make few znodes much work.
  static std::string LongPath(ConnectionId client, size_t number) {
    return absl::StrCat("/p/", std::string(4'000, 'e'), client.value, "-",
                        number);
  }
  static size_t PerStep() {
    return tree::kStepWork / tree::PathWork(LongPath({}, 0)) + 1;
  }

  ClosingTest() {
    harness.Advance(1'000);
    harness.Write(other, ++other_writes, CreateOf("/p"));
    harness.Settle();
  }

  // Returns a client at the follower that has made `writes` writes, each of
  // 200 ephemerals.
  ConnectionId Owner(int writes, int32_t timeout_ms) {
    const ConnectionId client = harness.Open(follower, timeout_ms);
    size_t number = 0;
    for (int write = 1; write <= writes; ++write) {
      tree::MultiRequest multi;
      for (int i = 0; i < 200; ++i) {
        multi.ops.emplace_back(CreateOf(LongPath(client, number++), "",
                                        tree::CreateMode::kEphemeral));
      }
      harness.Write(client, write, multi, write - 1);
      harness.Settle();
    }
    return client;
  }
  size_t Left(int member) {
    return harness.member(member).state().tree().Find("/p")->num_children();
  }
  // Returns the most ephemerals that went in one tick.
  size_t AdvanceUntilLeft(int member, size_t left) {
    size_t most = 0;
    for (int i = 0; i < 400 && Left(member) > left; ++i) {
      const size_t before = Left(member);
      harness.Advance(kTickMs);
      most = std::max(most, before - Left(member));
    }
    EXPECT_LE(Left(member), left);
    return most;
  }

  const ConnectionId other = harness.Open(leader, 600'000);
  int64_t other_writes = 0;
};

TEST_F(ClosingTest, ACloseIsAnsweredAfterItsLastStepAndOthersWriteMeanwhile) {
  const ConnectionId client = Owner(10, 60'000);
  const int64_t read = harness.Read(client, Exists{"/p"});
  const int64_t close = harness.Write(client, 11, tree::CloseSessionRequest());
  harness.Settle();
  EXPECT_EQ(
      std::get<tree::Stat>(harness.ReplyTo(client, read).result).num_children,
      2'000);
  const int64_t write = harness.Write(other, ++other_writes, CreateOf("/a"));
  harness.Settle();
  EXPECT_TRUE(harness.HasReply(other, write));
  EXPECT_FALSE(harness.HasReply(client, close));
  EXPECT_LE(AdvanceUntilLeft(follower, 0), PerStep());
  harness.Advance(kTickMs);
  EXPECT_TRUE(harness.ReplyTo(client, close).status.ok());
}

TEST_F(ClosingTest, TheOwnerLearnsOfItsExpiryOnlyWhenAllItsEphemeralsAreGone) {
  const ConnectionId client = Owner(10, 1'000);
  AdvanceUntilLeft(follower, 1'999);
  EXPECT_EQ(ErrorKindOf(harness.GoodbyeOf(client).value()),
            ErrorKind::kNoLeader);
  const ConnectionId again = harness.Resume(follower, client);
  for (int i = 0; i < 100 && Left(follower) > 0; ++i) {
    EXPECT_TRUE(harness.Messages(again).empty());
    harness.Advance(kTickMs);
  }
  harness.Advance(500);
  EXPECT_EQ(tree::ErrorCodeOf(harness.GoodbyeOf(again).value()),
            tree::ErrorCode::kSessionExpired);
}

TEST_F(ClosingTest, NoRestartRevivesASessionThatHasLostEphemerals) {
  const ConnectionId client = Owner(10, 60'000);
  ASSERT_TRUE(
      harness.member(leader).EndSession(harness.SessionOf(client)).ok());
  harness.Settle();
  for (int id = 1; id <= 3; ++id) {
    ASSERT_TRUE(harness.member(id).TakeSnapshot().ok());
  }
  harness.Settle();
  for (int id = 1; id <= 3; ++id) {
    harness.Crash(id);
    harness.Restart(id);
  }
  EXPECT_EQ(Left(follower), 2'000 - PerStep());
  const ConnectionId again = harness.Resume(follower, client);
  AdvanceUntilLeft(follower, 0);
  EXPECT_FALSE(harness.WelcomeOf(again).has_value());
}

TEST_F(ClosingTest, ManySessionsExpireInStepsAndALockGoesFirst) {
  for (int i = 0; i < 10; ++i) Owner(1, 1'000);
  const ConnectionId holder = harness.Open(follower, 1'000);
  harness.Write(holder, 1, CreateOf("/lock", "", tree::CreateMode::kEphemeral));
  EXPECT_LE(AdvanceUntilLeft(leader, 1'999), 2 * PerStep());
  EXPECT_EQ(harness.member(leader).state().tree().Find("/lock"), nullptr);
  EXPECT_LE(AdvanceUntilLeft(leader, 0), 2 * PerStep());
}

TEST_F(ClosingTest, ACheapWritePassesManyCostlyCloses) {
  std::vector<ConnectionId> clients(15);
  for (ConnectionId& client : clients) client = Owner(1, 60'000);
  const ConnectionId writer = harness.Open(follower);
  for (const ConnectionId client : clients) {
    harness.Write(client, 2, tree::CloseSessionRequest());
  }
  const int64_t write = harness.Write(writer, 1, CreateOf("/a"));
  harness.Settle();
  EXPECT_TRUE(harness.HasReply(writer, write));
  EXPECT_GT(Left(leader), 1'000);
  AdvanceUntilLeft(follower, 0);
  for (const ConnectionId client : clients) {
    EXPECT_TRUE(harness.GoodbyeOf(client).value().ok());
  }
}

TEST(ClosingWithAFullLogTest, AStepWaitsForRoom) {
  Options options;
  options.core.max_uncommitted_bytes = 3 << 20;
  Harness harness(1, options);
  const ConnectionId owner = harness.Open(harness.Elect(), 60'000);
  const ConnectionId writer = harness.Open(1, 60'000);
  harness.Advance(1'000);
  for (size_t i = 1; i <= ClosingTest::PerStep() + 1; ++i) {
    harness.Write(owner, static_cast<int64_t>(i),
                  CreateOf(absl::StrCat("/", std::string(4'000, 'e'), i), "",
                           tree::CreateMode::kEphemeral));
  }
  harness.Settle();
  harness.HoldDisk(1);
  harness.Write(writer, 1, CreateOf("/a", std::string(1'000'000, 'x')));
  harness.Settle();
  const tree::SessionId session = harness.SessionOf(owner);
  EXPECT_FALSE(harness.member(1).EndSession(session).ok());
  harness.LetDiskGo(1);
  EXPECT_TRUE(harness.member(1).EndSession(session).ok());
  harness.Advance(200);
  EXPECT_FALSE(harness.member(1).state().sessions().Has(session));
}

}  // namespace
}  // namespace quorate::replica
