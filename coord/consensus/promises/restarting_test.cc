// What a member finds again after a restart (PROTOCOL.md, section 2, and rules
// 4, 6, 18 and 21).
// These tests cover section 3.8 of Ongaro's thesis.

#include <cstdint>
#include <string>

#include "coord/consensus/testing/test_roles.h"
#include "gtest/gtest.h"

namespace quorate::consensus {
namespace {

Rule StoppedBy(const TestDriver& member) {
  const Refusal* reason = member.state().stop_reason();
  return reason == nullptr ? Rule::kNone : reason->rule;
}

std::string StoredCommit(const TestDriver& member) {
  return ToString(member.disk().hard_state.committed);
}

TEST(RestartPromise, ALogWithAGapStopsTheMember) {
  DurableState disk = DiskWith(Founders(3));
  disk.log.push_back(RecordAt(1, 3));
  EXPECT_EQ(StoppedBy({OptionsOf(1), disk}), Rule::kBadStorage);
}

TEST(RestartPromise, ALogThatLacksTheCommitPointStopsTheMember) {
  DurableState disk = DiskWith(Founders(3));
  disk.hard_state.committed = Zxid(1, 2);
  EXPECT_EQ(StoppedBy({OptionsOf(1), disk}), Rule::kBadStorage);
}

TEST(RestartPromise, ALogThatDoesNotContinueTheSnapshotStopsTheMember) {
  DurableState disk = StartedFromSnapshot().disk();
  disk.log_base = disk.hard_state.committed = Zxid(1, 5);
  EXPECT_EQ(StoppedBy({OptionsOf(1), disk}), Rule::kBadStorage);
}

TEST(RestartPromise, TheCommitPointIsStoredOncePerTimeoutIfItHasMoved) {
  TestDriver leader = AsLeader();
  leader.Tick(100);
  leader.Propose();
  Elapse(leader, 400, {2});
  EXPECT_EQ(StoredCommit(leader), "2:0");
  Elapse(leader, 100, {2});
  EXPECT_EQ(StoredCommit(leader), "2:1");
  EXPECT_FALSE(Elapse(leader, 1000, {2}).has_written);
}

// Returns the time between two stores of the commit point under steady writes.
int64_t StoreIntervalMs(int64_t fsync_ms) {
  TestDriver leader = AsLeader();
  leader.core().ReportFsync(fsync_ms);
  const auto await_store = [&] {
    const std::string before = StoredCommit(leader);
    while (StoredCommit(leader) == before && leader.state().now_ms() < 99'000) {
      leader.Propose();
      Elapse(leader, kDefaultHeartbeatMs, {2});
    }
    return leader.state().now_ms();
  };
  const int64_t first_ms = await_store();
  return await_store() - first_ms;
}

TEST(RestartPromise, ASlowDiskStoresTheCommitPointLessOften) {
  EXPECT_EQ(StoreIntervalMs(25), 500);
  EXPECT_EQ(StoreIntervalMs(100), 2'000);
  EXPECT_EQ(StoreIntervalMs(1'200), 24'000);
  EXPECT_EQ(StoreIntervalMs(600'000), 30'000);
}

TEST(RestartPromise, TheCommitPointIsStoredOnceTheDiskRecoversOrOnRequest) {
  for (const bool recovers : {true, false}) {
    TestDriver leader = AsLeader();
    leader.Tick(100);
    leader.core().ReportFsync(60'000);
    leader.Propose();
    Elapse(leader, 1000, {2});
    EXPECT_EQ(StoredCommit(leader), "2:0");
    if (recovers) {
      leader.core().ReportFsync(1);
    } else {
      leader.core().StoreCommit();  // as at a clean stop
    }
    Elapse(leader, 100, {2});
    EXPECT_EQ(StoredCommit(leader), "2:1");
  }
}

TEST(RestartPromise, TheStoredCommitPointNeverPassesTheSyncedLog) {
  TestDriver member = AsFollower();
  member.StallDisk();
  member.Receive(2, Proposals{2, Zxid(2, 1), Zxid(2, 2), {RecordAt(2, 2)}});
  member.Tick(100);
  member.Sync();
  EXPECT_EQ(StoredCommit(member), "2:1");
}

TEST(RestartPromise, AMemberReportsTheTimeSinceItsLastStart) {
  TestDriver member = AsFollower();
  Elapse(member, 300);
  member.Restart();
  member.Tick(100);
  const Effects effects = member.Receive(2, Heartbeat{2, {}});
  EXPECT_EQ(effects.Sent<HeartbeatAck>().value().uptime_ms, 100);
}

TEST(RestartPromise, AHeartbeatEchoesTheLastAnswerOfItsReceiver) {
  TestDriver leader = AsLeader();
  // The second answer comes after a restart.
  for (const int64_t uptime_ms : {5'000, 20}) {
    HeartbeatAck answer = AnswerTo(leader);
    answer.uptime_ms = uptime_ms;
    leader.Receive(2, answer);
    leader.Receive(3, answer);
    leader.Tick(kDefaultHeartbeatMs);
    EXPECT_EQ(leader.last_heartbeat().echoed_ms, uptime_ms);
  }
}

TEST(RestartPromise, AnEchoFromBeforeTheRestartProvesNoContact) {
  TestDriver member = AsFollower();
  Elapse(member, 300);
  member.Restart();
  member.Tick(100);
  // Returns the newest echo that the member trusts after this one, or -1.
  const auto hear_echo = [&](int64_t echoed_ms) {
    member.Receive(2,
                   Heartbeat{.epoch = 2, .commit = {}, .echoed_ms = echoed_ms});
    return member.state().As<Follower>()->echoed_ms.value_or(-1);
  };
  EXPECT_EQ(hear_echo(0), -1) << "the leader has no answer yet";
  EXPECT_EQ(hear_echo(300), -1) << "a time from before the restart";
  EXPECT_EQ(hear_echo(100), 100);
  EXPECT_EQ(hear_echo(50), 100) << "a late heartbeat";
}

TEST(RestartPromise, NothingIsWrittenAfterTheStorageHasFailed) {
  TestDriver member = AsFollower();
  member.core().StorageFailed("test");
  member.core().StoreCommit();
  EXPECT_FALSE(member.Tick(5000).has_written);
}

TEST(RestartPromise, EpochsAreRecoveredFromTheSnapshotAndTheLogTogether) {
  const TestDriver before = AsFollower();
  DurableState disk = before.disk();
  disk.snapshot = before.state().DescribeSnapshot(Zxid(1, 1));
  // A snapshot of an older format has no epochs.
  for (const EpochHistory& stored : {disk.snapshot->epochs, EpochHistory()}) {
    disk.snapshot->epochs = stored;
    const Effects effects = TestDriver(OptionsOf(1), disk).Tick(1000);
    EXPECT_TRUE(effects.Sent<PreVote>().value().epochs ==
                before.state().epochs());
  }
}

TEST(RestartPromise, AFinalRefusalOutlastsARestart) {
  for (Rule rule : {Rule::kOrderlyExit, Rule::kIncarnation}) {
    TestDriver member = AsFollower();
    member.Receive(2, Refused{{rule, "test", {}, {}}, Zxid()});
    member.Restart();
    EXPECT_EQ(StoppedBy(member), rule);
  }
}

TEST(RestartPromise, AListInTheFlagsDoesNotChangeTheMembership) {
  Options options = OptionsOf(1);
  options.manifest = ManifestOf(1);
  const Effects effects = Started(options).Tick(1000);
  EXPECT_TRUE(effects.Sent<PreVote>(3));
  EXPECT_EQ(effects.appended, "");
}

TEST(RestartPromise, AMovedMemberCampaignsOnlyIfItsListedAddressReachesIt) {
  Options options = OptionsOf(1);
  options.address = "moved:1";
  TestDriver member = Started(options);
  const Envelope call_to_itself = member.Tick(100).messages.at(0);
  EXPECT_FALSE(Elapse(member, 3000).Sent<PreVote>());
  member.Receive(call_to_itself);
  EXPECT_TRUE(member.Tick(1000).Sent<PreVote>());
}

}  // namespace
}  // namespace quorate::consensus
