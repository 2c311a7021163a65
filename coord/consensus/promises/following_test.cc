// What a follower stores, acknowledges and applies (PROTOCOL.md, 4.3, 4.4
// and 4.10).
// These tests cover Zab phases 2 and 3, and Raft 5.1 and 5.3.

#include <cstdint>
#include <string>

#include "coord/consensus/testing/test_roles.h"
#include "gtest/gtest.h"

namespace quorate::consensus {
namespace {

std::string LogEnd(const TestDriver& member) {
  return ToString(LastZxid(member.disk()));
}

std::string Acknowledged(const Effects& effects) {
  const auto ack = effects.Sent<Ack>();
  return ack ? ToString(ack->durable) : "";
}

// The leader of epoch 2 sends one record.
Proposals Proposal(uint32_t counter) {
  return {2, Zxid(2, counter - 1), Zxid(), {RecordAt(2, counter)}};
}

TEST(FollowerPromise, ALeaderOfAnOldEpochLearnsOfTheNewOne) {
  const Effects effects = AsFollower().Receive(3, Heartbeat{1, {}});
  EXPECT_EQ(effects.Sent<StaleEpoch>(3).value().accepted_epoch, 2u);
}

TEST(FollowerPromise, ALeaderOfALaterEpochIsFollowedAtOnce) {
  for (TestDriver member : {AsFollower(), AsCandidate(), AsLeader()}) {
    EXPECT_TRUE(member.Receive(2, Heartbeat{3, {}}).Sent<HeartbeatAck>(2));
    EXPECT_EQ(member.disk().hard_state.accepted_epoch, 3u);
  }
}

TEST(FollowerPromise, ASecondLeaderOfAnEpochIsReportedAndNotFollowed) {
  for (TestDriver member : {AsFollower(), AsLeader()}) {
    const Effects effects = member.Receive(3, Heartbeat{2, {}});
    EXPECT_FALSE(effects.Sent<HeartbeatAck>());
    EXPECT_EQ(effects.Count(EventKind::kRefused), 1);
  }
}

TEST(FollowerPromise, ARecordIsAcknowledgedOnlyOnceItIsDurable) {
  TestDriver member = AsFollower();
  member.StallDisk();
  EXPECT_EQ(Acknowledged(member.Receive(2, Proposal(2))), "");
  EXPECT_EQ(Acknowledged(member.Sync()), "2:2");
}

TEST(FollowerPromise, ARepeatedRecordIsAcknowledgedAgainAndTruncatesNothing) {
  TestDriver member = AsFollower();
  member.Receive(2, Proposal(2));
  const Effects effects = member.Receive(2, Proposal(1));
  EXPECT_FALSE(effects.has_written);
  EXPECT_EQ(Acknowledged(effects), "2:2");
}

TEST(FollowerPromise, AMessageWithoutRecordsIsAcknowledgedIfMoreNowMatches) {
  TestDriver member = AsFollower();
  member.Restart();
  const Proposals empty = {2, Zxid(2, 1), Zxid(), {}};
  EXPECT_EQ(Acknowledged(member.Receive(2, empty)), "2:1");
  EXPECT_EQ(Acknowledged(member.Receive(2, empty)), "");
}

TEST(FollowerPromise, AGapIsReportedAndNothingAfterItIsStored) {
  for (const Proposals& proposals :
       {Proposal(3), Proposals{2, Zxid(2, 1), {}, {RecordAt(2, 3)}},
        Proposals{3, Zxid(2, 2), {}, {RecordAt(3, 0)}}}) {
    const Effects effects = AsFollower().Receive(2, proposals);
    EXPECT_EQ(effects.appended, "");
    EXPECT_EQ(effects.Sent<HistoryReply>().value().ask, 0u);
  }
}

TEST(FollowerPromise, ARecordOfALaterEpochThanItsLeadersIsIgnored) {
  const Proposals proposals = {2, Zxid(2, 1), {}, {RecordAt(3, 0)}};
  EXPECT_EQ(AsFollower().Receive(2, proposals).appended, "");
}

TEST(FollowerPromise, ANewLeaderReplacesUncommittedRecords) {
  TestDriver member = AsFollower();
  const Proposals proposals = {3, Zxid(1, 1), Zxid(3, 0), {RecordAt(3, 0)}};
  EXPECT_EQ(member.Receive(3, proposals).applied, "3:0");
  EXPECT_EQ(member.disk().log.size(), 4u);
  const EpochHistory epochs = member.Tick(1000).Sent<PreVote>().value().epochs;
  EXPECT_TRUE(epochs.Find(1));
  EXPECT_FALSE(epochs.Find(2));
}

TEST(FollowerPromise, OnlyRecordsThatMatchTheLeadersAreAcknowledgedOrApplied) {
  TestDriver member = AsFollower();
  const Effects effects =
      member.Receive(3, Proposals{3, Zxid(2, 0), Zxid(3, 0), {}});
  EXPECT_EQ(Acknowledged(effects), "2:0");
  EXPECT_EQ(effects.applied, "2:0");
}

TEST(FollowerPromise, ApplyingDoesNotWaitForTheLocalDisk) {
  TestDriver member = AsFollower();
  member.StallDisk();
  member.Receive(2, Proposal(2));
  EXPECT_EQ(member.Receive(2, Heartbeat{2, Zxid(2, 2)}).applied, "2:0 2:1 2:2");
}

TEST(FollowerPromise, ACommitPointOutsideTheLogIsNotStored) {
  TestDriver member = AsFollower();
  member.Receive(2, Heartbeat{2, Zxid(1, 7)});
  member.Tick(100);
  EXPECT_EQ(ToString(member.disk().hard_state.committed), "1:1");
}

TEST(FollowerPromise, AnOfferIsCommittedOnlyAsFarAsTheLogIsSynced) {
  TestDriver member = AsFollower();
  member.StallDisk();
  Proposals proposals = Proposal(2);
  proposals.offer = Zxid(2, 2);
  EXPECT_EQ(member.Receive(2, proposals).applied, "2:0 2:1");
  EXPECT_EQ(member.Sync().applied, "2:2");
}

TEST(FollowerPromise, HeldAcknowledgementsStayPutUntilTheyAreReleased) {
  TestDriver member = AsFollower();
  member.core().HoldAcks(true);
  EXPECT_EQ(Acknowledged(member.Receive(2, Proposal(2))), "2:1");
  member.core().HoldAcks(false);
  EXPECT_EQ(Acknowledged(member.Receive(2, Proposal(3))), "2:3");
}

TEST(FollowerPromise, AFullDiskQueueTakesNoRecordsAndInvitesNone) {
  Options options = OptionsOf(1);
  options.max_uncommitted_bytes = 10;
  TestDriver member = AsFollower(Started(options));
  member.StallDisk();
  EXPECT_EQ(member.Receive(2, Proposal(2)).appended, "2:2");
  EXPECT_EQ(member.Receive(2, Proposal(3)).appended, "");
  EXPECT_FALSE(member.Receive(2, HistoryRequest{2, 1}).Sent<HistoryReply>());
}

TEST(FollowerPromise, AnswersCarryTheLeadersStamp) {
  const Effects effects = Started().Receive(2, Heartbeat{2, {}}, kOtherStamp);
  EXPECT_EQ(effects.messages.at(0).stamp, kOtherStamp);
}

TEST(FollowerPromise, AnotherEnsembleLearnsOfTheLeadersQuorum) {
  TestDriver member = AsFollower();
  Heartbeat heartbeat = {2, {}};
  heartbeat.standing.quorum_epoch = 2;
  member.Receive(2, heartbeat);
  const Effects effects = member.Receive(From(7, 1, kOtherEnsemble, PreVote{}));
  EXPECT_EQ(effects.Sent<Refused>().value().standing.quorum_epoch, 2u);
}

// Its log has epoch 1 up to `common`, and then `epoch` under another stamp.
HistoryRequest OtherHistory(Epoch epoch, Zxid common) {
  HistoryRequest request = {epoch, 1};
  request.epochs.Append({1, StampOfEpoch(1), kFoundingZxid});
  request.epochs.Append({epoch, kOtherStamp, common});
  return request;
}

bool OnlyReportsConflict(const Effects& effects) {
  const auto refused = effects.Sent<Refused>();
  return refused && refused->conflict == Conflict::kHistory &&
         effects.messages.size() == 1;
}

TEST(HistoryPromise, ALeaderThatLacksACommittedRecordIsDistrusted) {
  TestDriver member = AsFollower();
  EXPECT_TRUE(
      OnlyReportsConflict(member.Receive(3, OtherHistory(3, Zxid(1, 0)))));
  EXPECT_TRUE(OnlyReportsConflict(member.Receive(3, Heartbeat{3, {}})));
}

TEST(HistoryPromise, ALeaderThatReusesACommittedEpochIsDistrusted) {
  TestDriver member = Started();
  EXPECT_TRUE(
      OnlyReportsConflict(member.Receive(3, Heartbeat{1, {}}, kOtherStamp)));
}

TEST(HistoryPromise, ALeaderThatOverwritesACommittedRecordIsDistrusted) {
  TestDriver member = AsFollower();
  const Proposals proposals = {3, Zxid(1, 0), {}, {RecordAt(3, 0)}};
  EXPECT_TRUE(OnlyReportsConflict(member.Receive(3, proposals)));
  EXPECT_EQ(LogEnd(member), "2:1");
}

TEST(HistoryPromise, ADeposedLeaderMayLackCommittedRecords) {
  TestDriver member = AsFollower();
  member.Receive(2, Heartbeat{3, {}});
  const Effects effects = member.Receive(2, OtherHistory(2, Zxid(1, 0)));
  EXPECT_TRUE(effects.Sent<StaleEpoch>());
  EXPECT_FALSE(effects.Sent<Refused>());
}

TEST(HistoryPromise, UncommittedRecordsOfAReusedEpochAreDropped) {
  TestDriver member = AsFollower();
  member.Restart();
  member.Receive(3, OtherHistory(2, Zxid(1, 1)));
  EXPECT_EQ(LogEnd(member), "1:1");
}

TEST(HistoryPromise, AnotherStampOfTheSameLeaderRevealsAReusedEpoch) {
  TestDriver member = AsFollower();
  member.Receive(2, Heartbeat{2, {}}, StampOfEpoch(2));
  EXPECT_EQ(LogEnd(member), "2:1");
  member.Receive(2, Heartbeat{2, {}}, kOtherStamp);
  EXPECT_EQ(LogEnd(member), "1:1");
}

TEST(HistoryPromise, DroppedRecordsAreNotMistakenForTheirReplacements) {
  TestDriver member = AsFollower();
  member.Receive(2, OtherHistory(2, Zxid(1, 1)));
  const Proposals proposals = {2, Zxid(1, 1), {}, {RecordAt(2, 0)}};
  EXPECT_EQ(member.Receive(2, proposals).appended, "2:0");
}

TEST(HistoryPromise, ASecondLeaderOfAnEpochTruncatesNothing) {
  TestDriver member = AsFollower();
  member.Receive(3, OtherHistory(2, Zxid(1, 1)));
  EXPECT_EQ(LogEnd(member), "2:1");
}

void ProveQuorumOfOtherHistory(TestDriver& member) {
  member.Receive(3, OtherHistory(3, Zxid(1, 0)));
  Heartbeat heartbeat = {3, {}};
  for (int64_t answered_ms : {100, 200}) {
    heartbeat.standing = {.quorum_epoch = 3, .quorum_ms = answered_ms};
    member.Receive(3, heartbeat);
  }
}

TEST(HistoryPromise, AMemberWithItsOwnLeaderDoesNotStopForAnotherHistory) {
  TestDriver member = AsFollower();
  ProveQuorumOfOtherHistory(member);
  EXPECT_FALSE(member.state().IsStopped());
}

TEST(HistoryPromise, AMemberWithoutALeaderStopsForGoodAndKeepsItsHistory) {
  TestDriver member = AsFollower();
  member.core().PeerGone(AddressOf(2));
  ProveQuorumOfOtherHistory(member);
  member.Restart();
  EXPECT_TRUE(member.state().IsStoppedInConflict());
  EXPECT_EQ(LogEnd(member), "2:1");
}

TEST(SnapshotPromise, AChunkIsAcknowledgedOnlyOnceItIsDurable) {
  TestDriver member = AsFollower();
  member.StallDisk();
  EXPECT_FALSE(member.Receive(2, WholeSnapshot()).Sent<SnapshotAck>());
  EXPECT_EQ(member.Sync().Sent<SnapshotAck>().value().next_offset, 4u);
}

TEST(SnapshotPromise, AChunkThatContradictsItselfIsNotStored) {
  const auto is_stored = [](void (*damage)(SnapshotChunk&)) {
    SnapshotChunk chunk = WholeSnapshot();
    damage(chunk);
    return AsFollower().Receive(2, chunk).has_written;
  };
  EXPECT_TRUE(is_stored([](auto&) {}));
  EXPECT_FALSE(is_stored([](auto& c) { c.meta.configuration = nullptr; }));
  EXPECT_FALSE(is_stored([](auto& c) { c.meta.configuration_zxid = {2, 6}; }));
  EXPECT_FALSE(is_stored([](auto& c) { c.meta.zxid = {3, 0}; }));
  EXPECT_FALSE(is_stored([](auto& c) { c.meta.size_bytes = 3; }));
  EXPECT_FALSE(is_stored([](auto& c) { c.length = 3; }));
}

TEST(SnapshotPromise, ItsMembersAndEpochsCountAlsoAfterARestart) {
  TestDriver member = Started();
  SnapshotChunk chunk = WholeSnapshot();
  chunk.meta.configuration = Share(Founders(4));
  chunk.meta.epochs = OtherHistory(2, Zxid(1, 1)).epochs;
  EXPECT_EQ(member.Receive(2, chunk).Count(EventKind::kConfiguration), 1);
  for (int start = 0; start < 2; ++start) {
    const PreVote request = member.Tick(1000).Sent<PreVote>(4).value();
    EXPECT_TRUE(request.epochs == chunk.meta.epochs);
    member.Restart();
  }
}

TEST(SnapshotPromise, LateRecordsThatItCoversAreNoGap) {
  TestDriver member = AsFollower();
  member.Receive(2, WholeSnapshot());
  EXPECT_FALSE(member.Receive(2, Proposal(2)).Sent<HistoryReply>());
}

}  // namespace
}  // namespace quorate::consensus
