// A member whose disk has stalled serves what the others have committed.

#include <algorithm>
#include <cstdint>
#include <string>
#include <variant>

#include "absl/strings/str_cat.h"
#include "coord/replica/testing/harness.h"
#include "gtest/gtest.h"

namespace quorate::replica {
namespace {

// The parameter says whether it is the leader's disk.
struct StalledDiskTest : testing::TestWithParam<bool> {
  static constexpr uint64_t kQueueBytes = 20'000;

  static Options WithSmallLog() {
    Options options;
    options.core.max_uncommitted_bytes = kQueueBytes;
    options.core.retained_log_bytes = 1'000;
    options.snapshot_log_bytes = 5'000;
    return options;
  }

  StalledDiskTest() { harness.HoldDisk(stalled); }

  Reply CreateOne() {
    const int64_t tag = harness.Write(client, 1, CreateOf("/a"));
    harness.Settle();
    return harness.ReplyTo(client, tag);
  }

  Harness harness{3, WithSmallLog()};
  const int leader = harness.Elect();
  const int stalled = GetParam() ? leader : harness.Follower();
  const int healthy = stalled % 3 + 1;
  const ConnectionId client = harness.Open(stalled, 6'000);
};

INSTANTIATE_TEST_SUITE_P(AtLeader, StalledDiskTest, testing::Bool());

TEST_P(StalledDiskTest, WritesReadsAndWatchesGoOnEvenAcrossAHandOver) {
  harness.Submit(client, AddWatch{"/", tree::WatchKind::kRecursive, {}});
  for (int64_t id = 1; id <= 50; ++id) {
    const std::string path = absl::StrCat("/n", id);
    harness.Write(client, id, CreateOf(path));
    const int64_t read = harness.Read(client, GetData{path});
    harness.Advance(100);
    ASSERT_TRUE(harness.HasReply(client, read)) << id;
    ASSERT_TRUE(harness.ReplyTo(client, read).status.ok());
    ASSERT_EQ(harness.Events(client).size(), static_cast<size_t>(id));
  }
  EXPECT_NE(harness.Leader(), stalled);
  EXPECT_TRUE(harness.member(stalled).IsServing());
}

TEST_P(StalledDiskTest, ItDoesNotCountTowardsAQuorum) {
  ASSERT_TRUE(CreateOne().status.ok());
  harness.Advance(3'000);
  harness.Crash(6 - stalled - harness.Leader());
  const int64_t write = harness.Write(client, 2, CreateOf("/b"));
  harness.Advance(1'000);
  EXPECT_FALSE(harness.HasReply(client, write));
  harness.LetDiskGo(stalled);
  EXPECT_TRUE(harness.HasReply(client, write));
}

TEST_P(StalledDiskTest, AfterACrashItsClientSeesNothingOlder) {
  Hello hello;
  hello.password = "0123456789abcdef";
  hello.pin.ensemble = harness.WelcomeOf(client).value_or(Welcome()).ensemble;
  hello.pin.highest_seen = CreateOne().zxid;
  harness.Crash(stalled);
  harness.HoldRecords(stalled);
  harness.Restart(stalled);
  harness.LetDiskGo(stalled);
  harness.Advance(2'000);
  ASSERT_LT(harness.member(stalled).core().log().last(),
            hello.pin.highest_seen);
  const ConnectionId again = harness.Connect(stalled, hello);
  harness.Advance(100);
  EXPECT_FALSE(harness.WelcomeOf(again).has_value());
  harness.LetRecordsGo(stalled);
  harness.Read(again, GetData{"/a"}, /*local=*/true);
  harness.Advance(200);
  EXPECT_TRUE(harness.LastReply(again).status.ok());
}

TEST_P(StalledDiskTest, NoSnapshotGetsAheadOfTheLog) {
  ASSERT_TRUE(CreateOne().status.ok());
  ASSERT_TRUE(harness.member(stalled).TakeSnapshot().ok());
  harness.Advance(500);
  EXPECT_TRUE(std::ranges::none_of(harness.jobs(stalled), [](const Job& job) {
    return std::holds_alternative<SnapshotFinish>(job);
  }));
  harness.LetDiskGo(stalled);
  harness.Advance(kTickMs);
  EXPECT_EQ(harness.member(stalled).counters().snapshots_taken, 1u);
}

TEST_P(StalledDiskTest, WhatWaitsForTheDiskIsBounded) {
  for (int i = 0; i < 200; ++i) {
    harness.Call(healthy, WriteRequest{.body = tree::SetDataRequest{
                                           "/", std::string(1'000, 'x')}});
    harness.Advance(kTickMs);
    ASSERT_LT(harness.member(stalled).core().log().size_bytes(),
              3 * kQueueBytes);
  }
  EXPECT_TRUE(harness.GoodbyeOf(client).has_value());
  harness.LetDiskGo(stalled);
  harness.Advance(2'000);
  EXPECT_EQ(harness.member(stalled).state().digest(),
            harness.member(healthy).state().digest());
}

// The parameter says whether the client is one of ZooKeeper's.
using SharedStallTest = testing::TestWithParam<bool>;

INSTANTIATE_TEST_SUITE_P(Fenced, SharedStallTest, testing::Bool());

TEST_P(SharedStallTest, AClientThatKeepsReconnectingKeepsItsSession) {
  Options options;
  options.zookeeper_address = "host:2181";
  Harness harness(3, options);
  const int leader = harness.Elect();
  harness.Advance(1'500);
  Hello hello;
  hello.password = "0123456789abcdef";
  hello.timeout_ms = 3'000;
  hello.fenced = GetParam();
  ConnectionId client = harness.Connect(leader, hello);
  harness.Settle();
  hello.session = harness.SessionOf(client);

  for (int member = 1; member <= 3; ++member) harness.HoldDisk(member);
  harness.Write(client, 1, CreateOf("/a"));
  harness.Settle();
  for (int member = 1; member <= 3; ++member) {
    harness.Disconnect(client);
    client = harness.Connect(member, hello);
    harness.Advance(5'000);
  }
  for (int member = 1; member <= 3; ++member) harness.LetDiskGo(member);
  harness.Advance(1'000);
  EXPECT_TRUE(harness.WelcomeOf(client).has_value());
  EXPECT_TRUE(harness.member(leader).state().sessions().Has(hello.session));
}

TEST(HandOverTest, BeginsWithTheAcknowledgementOfTheHeir) {
  Harness harness(3);
  const int leader = harness.Elect();
  const int heir = harness.Follower();
  harness.HoldDisk(heir);
  harness.Call(leader, WriteRequest{.body = CreateOf("/a")});
  harness.Settle();
  ASSERT_TRUE(harness.member(leader)
                  .TransferLeadership({static_cast<uint64_t>(heir)})
                  .ok());
  harness.LetDiskGo(heir);
  harness.Settle();  // without a tick
  EXPECT_TRUE(harness.member(heir).core().IsLeader());
}

TEST(HandOverTest, TheLeaderResumesIfTheDiskOfTheHeirHangs) {
  Harness harness(3);
  const int leader = harness.Elect();
  const int heir = harness.Follower();
  harness.HoldDisk(heir);
  ASSERT_TRUE(harness.member(leader)
                  .TransferLeadership({static_cast<uint64_t>(heir)})
                  .ok());
  const ConnectionId call =
      harness.Call(leader, WriteRequest{.body = CreateOf("/a")});
  harness.Advance(4'000);
  EXPECT_TRUE(harness.LastReply(call).status.ok());
}

}  // namespace
}  // namespace quorate::replica
