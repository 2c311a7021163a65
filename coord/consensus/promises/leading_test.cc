// What a leader sends and commits (PROTOCOL.md, 4.3, 4.4 and 9).
// These tests cover Zab phases 2 and 3, and Raft 5.3 and 5.4.2.

#include <cstdint>
#include <optional>
#include <string>

#include "coord/consensus/testing/test_roles.h"
#include "gtest/gtest.h"

namespace quorate::consensus {
namespace {

// Returns the zxid after which the records for member `to` begin.
std::string SentAfter(const Effects& effects, uint64_t to) {
  const std::optional<Proposals> sent = effects.Sent<Proposals>(to);
  return sent && !sent->records.empty() ? ToString(sent->preceding) : "";
}

TEST(SyncPromise, ALeaderStampsItsEpochAndItsMessagesAlike) {
  TestDriver leader = AsNewLeader();
  const uint64_t stamp = leader.disk().log.back().stamp;
  EXPECT_NE(stamp, 0u);
  EXPECT_EQ(leader.Tick(100).messages.at(0).stamp, stamp);
}

TEST(SyncPromise, RecordsBeginAfterTheLastCommonOne) {
  TestDriver leader = AsNewLeader();
  const Effects shorter = leader.Receive(2, HistoryUpTo(Zxid(1, 0)));
  EXPECT_EQ(SentAfter(shorter, 2), "1:0");
  EXPECT_EQ(shorter.Count(EventKind::kSyncDiff), 1);
  const Effects longer = leader.Receive(3, HistoryUpTo(Zxid(1, 5)));
  EXPECT_EQ(SentAfter(longer, 3), "1:1");
  EXPECT_EQ(longer.Count(EventKind::kSyncTrunc), 1);
}

TEST(SyncPromise, AMemberBehindTheLogGetsASnapshotAndThenRecords) {
  TestDriver leader = AsNewLeader(StartedFromSnapshot());
  EXPECT_TRUE(leader.Receive(2, HistoryUpTo(Zxid(1, 0))).Sent<SnapshotChunk>());
  leader.Receive(2, SnapshotAck{2, Zxid(1, 1), 4});
  EXPECT_EQ(SentAfter(leader.Receive(2, HistoryUpTo(Zxid(1, 1), 2)), 2), "1:1");
}

TEST(SyncPromise, AnAcknowledgementOfAnotherSnapshotCountsForNothing) {
  TestDriver leader = AsNewLeader(StartedFromSnapshot());
  leader.Receive(2, HistoryUpTo(Zxid(1, 0)));
  EXPECT_TRUE(
      leader.Receive(2, SnapshotAck{2, Zxid(1, 0), 4}).messages.empty());
}

TEST(SyncPromise, TheQuestionIsRepeatedOncePerHeartbeat) {
  TestDriver leader = AsNewLeader();
  for (int i = 0; i < 2; ++i) {
    EXPECT_FALSE(leader.Tick(50).Sent<HistoryRequest>());
    EXPECT_TRUE(leader.Tick(50).Sent<HistoryRequest>());
  }
}

// Member 2 has acknowledged 2:1 and lost 2:2, so it was sent question 2.
TestDriver AskingAgain() {
  TestDriver leader = AsLeader();
  leader.Propose();
  leader.Receive(2, Ack{2, Zxid(2, 1)});
  leader.Propose();
  leader.Receive(2, HistoryUpTo(Zxid(2, 1), /*ask=*/0));
  return leader;
}

TEST(SyncPromise, OnlyTheAnswerToTheNewestQuestionCounts) {
  TestDriver leader = AskingAgain();
  for (uint64_t ask : {0, 1})
    EXPECT_TRUE(
        leader.Receive(2, HistoryUpTo(Zxid(1, 1), ask)).messages.empty());
  EXPECT_EQ(SentAfter(leader.Receive(2, HistoryUpTo(Zxid(2, 1), 2)), 2), "2:1");
}

TEST(SyncPromise, ARepeatedAnswerSendsNothingAgain) {
  TestDriver leader = AsNewLeader();
  EXPECT_FALSE(leader.Receive(2, HistoryUpTo(Zxid(1, 1))).messages.empty());
  EXPECT_TRUE(leader.Receive(2, HistoryUpTo(Zxid(1, 1))).messages.empty());
}

TEST(SyncPromise, AMemberThatLacksNothingStillLearnsWhatMatches) {
  const Effects effects = AskingAgain().Receive(2, HistoryUpTo(Zxid(2, 2), 2));
  EXPECT_EQ(ToString(effects.Sent<Proposals>(2).value().preceding), "2:2");
}

TEST(SyncPromise, AMemberThatLostAcknowledgedRecordsIsRefusedAndNotCounted) {
  for (Zxid last : {Zxid(2, 0), Zxid(1, 5)}) {
    TestDriver leader = AskingAgain();
    const Effects effects = leader.Receive(2, HistoryUpTo(last, 2));
    EXPECT_EQ(ToString(effects.Sent<Refused>(2).value().acknowledged), "2:1");
    EXPECT_EQ(effects.Count(EventKind::kRefused), 1);
    EXPECT_EQ(leader.Receive(2, Ack{2, Zxid(2, 2)}).applied, "");
  }
}

TEST(SyncPromise, RecordsInAMembersSnapshotAreNotLost) {
  const HistoryReply compacted = {2, 2, Zxid(2, 1), Zxid(2, 1), {}};
  EXPECT_EQ(SentAfter(AskingAgain().Receive(2, compacted), 2), "2:1");
}

TEST(SyncPromise, OnlyAFreshAndCompleteHistoryEndsTheRefusal) {
  TestDriver leader = AskingAgain();
  leader.Receive(2, HistoryUpTo(Zxid(2, 0), 2));
  HistoryReply of_old_epoch = HistoryUpTo(Zxid(2, 1), 3);
  of_old_epoch.epoch = 1;
  for (const HistoryReply& reply :
       {HistoryUpTo(Zxid(2, 1), 2), HistoryUpTo(Zxid(2, 0), 3), of_old_epoch}) {
    leader.Receive(2, reply);
    EXPECT_EQ(leader.Receive(2, Ack{2, Zxid(2, 2)}).applied, "");
  }
  leader.Receive(2, HistoryUpTo(Zxid(2, 1), 3));
  EXPECT_EQ(leader.Receive(2, Ack{2, Zxid(2, 2)}).applied, "2:2");
}

TEST(SyncPromise, ALearnerGetsNoRecordsUntilNewLeaderIsCommitted) {
  TestDriver leader = AsNewLeader(Started(WithLearner(4)));
  EXPECT_EQ(SentAfter(leader.Receive(4, HistoryUpTo(Zxid(1, 1))), 4), "");
  EXPECT_EQ(SentAfter(leader.Receive(2, Ack{2, Zxid(2, 0)}), 4), "1:1");
}

TEST(BroadcastPromise, ARecordCommitsOnceAMajorityOfVotersHasIt) {
  TestDriver leader = AsLeader(Started(WithLearner(6, Founders(5))));
  leader.Propose();
  for (uint64_t id : {2, 2, 6})
    EXPECT_EQ(leader.Receive(id, Ack{2, Zxid(2, 1)}).applied, "");
  EXPECT_EQ(leader.Receive(3, Ack{2, Zxid(2, 1)}).applied, "2:1");
}

TEST(BroadcastPromise, ARecordOfAnEarlierEpochCommitsOnlyWithNewLeader) {
  TestDriver leader = AsNewLeader();
  EXPECT_EQ(leader.Receive(2, Ack{2, Zxid(1, 1)}).applied, "");
  EXPECT_EQ(leader.Receive(2, Ack{2, Zxid(2, 0)}).applied, "1:1 2:0");
}

TEST(BroadcastPromise, AnAcknowledgementCountsOnlyForItsEpochAndLeader) {
  TestDriver leader = AsLeader();
  const uint64_t stamp = leader.Propose().messages.at(0).stamp;
  EXPECT_EQ(leader.Receive(2, Ack{1, Zxid(2, 1)}, stamp).applied, "");
  EXPECT_EQ(leader.Receive(2, Ack{2, Zxid(2, 1)}, kOtherStamp).applied, "");
  EXPECT_EQ(leader.Receive(2, Ack{2, Zxid(2, 1)}, stamp).applied, "2:1");
}

TEST(BroadcastPromise, AnAcknowledgementBeyondTheLogCountsForNothing) {
  TestDriver leader = AsLeader();
  leader.Receive(2, Ack{2, Zxid(2, 1)});
  EXPECT_EQ(leader.Propose().applied, "");
}

TEST(BroadcastPromise, ALateAcknowledgementTakesNothingBack) {
  TestDriver leader = AsLeader(Started(Founders(5)));
  leader.Propose();
  leader.Receive(2, Ack{2, Zxid(2, 1)});
  leader.Receive(2, Ack{2, Zxid(2, 0)});
  EXPECT_EQ(leader.Receive(3, Ack{2, Zxid(2, 1)}).applied, "2:1");
}

TEST(BroadcastPromise, AHeartbeatsAnswerReplacesALostAcknowledgement) {
  TestDriver leader = AsLeader();
  leader.Propose();
  EXPECT_EQ(leader.Receive(2, AnswerTo(leader, Zxid(2, 0))).applied, "");
  EXPECT_EQ(leader.Receive(2, AnswerTo(leader)).applied, "2:1");
}

TEST(BroadcastPromise, ANewCommitPointIsSentAtOnceAndOnlyOnce) {
  TestDriver leader = AsLeader();
  leader.Propose();
  const Effects effects = leader.Receive(2, Ack{2, Zxid(2, 1)});
  EXPECT_EQ(ToString(effects.Sent<Proposals>(3).value().commit), "2:1");
  EXPECT_TRUE(leader.Run().messages.empty());
}

TEST(BroadcastPromise, OnlyAHeartbeatSentAfterARecordRevealsItsLoss) {
  TestDriver leader = AsLeader();
  leader.Tick(100);
  HeartbeatAck answer = AnswerTo(leader);
  leader.Propose();
  EXPECT_FALSE(leader.Receive(2, answer).Sent<HistoryRequest>());
  answer.sent_ms = leader.Tick(100).Sent<Heartbeat>().value().sent_ms;
  EXPECT_TRUE(leader.Receive(2, answer).Sent<HistoryRequest>());
  EXPECT_FALSE(leader.Receive(2, answer).Sent<HistoryRequest>());
}

TEST(BroadcastPromise, RecordsInFlightAreBoundedForEachMember) {
  Options options = OptionsOf(1);
  options.max_inflight_bytes = 1;
  TestDriver leader = AsLeader(Started(options));
  leader.Propose();
  const HeartbeatAck received = AnswerTo(leader, Zxid(2, 0));
  EXPECT_FALSE(leader.Propose().Sent<Proposals>());
  const Effects effects = leader.Receive(2, received);
  EXPECT_EQ(SentAfter(effects, 2), "2:1");
  EXPECT_EQ(SentAfter(effects, 3), "");
}

TEST(BroadcastPromise, AnOfferWaitsForTheLeadersOwnSync) {
  TestDriver leader = AsLeader();
  Elapse(leader, 100, {2});
  leader.StallDisk();
  EXPECT_TRUE(leader.Propose().Sent<Proposals>(2).value().offer.IsNone());
  EXPECT_EQ(ToString(leader.Sync().Sent<Proposals>(2).value().offer), "2:1");
}

TEST(BroadcastPromise, ASilentMemberGetsNoOffer) {
  TestDriver leader = AsLeader();
  Elapse(leader, 100, {2, 3});
  Elapse(leader, 500, {2});
  const Effects effects = leader.Propose();
  EXPECT_FALSE(effects.Sent<Proposals>(2).value().offer.IsNone());
  EXPECT_TRUE(effects.Sent<Proposals>(3).value().offer.IsNone());
}

TEST(BroadcastPromise, LateRecordsCarryTheirOfferInTheSameMessage) {
  TestDriver leader = AskingAgain();
  leader.Receive(2, AnswerTo(leader, Zxid(2, 1)));
  const Effects effects = leader.Receive(2, HistoryUpTo(Zxid(2, 1), 2));
  EXPECT_EQ(effects.messages.size(), 1u);
  EXPECT_EQ(ToString(effects.Sent<Proposals>(2).value().offer), "2:2");
}

// Member `id` answers the last question, and then loses the records after 2:0.
Effects LoseRecords(TestDriver& leader, uint64_t id, uint64_t ask) {
  leader.Receive(id, HistoryUpTo(Zxid(2, 0), ask));
  return leader.Receive(id, HistoryUpTo(Zxid(2, 0), /*ask=*/0));
}

TEST(BroadcastPromise, ALinkThatKeepsLosingRecordsIsReportedOnce) {
  TestDriver leader = AsLeader();
  leader.Propose();
  uint64_t ask = 0;
  for (int reports : {0, 0, 1, 0}) {
    EXPECT_EQ(LoseRecords(leader, 3, ++ask).Count(EventKind::kLinkStuck),
              reports);
    Elapse(leader, 1500, {2});
  }
}

TEST(BroadcastPromise, ALeaderWhoseRecordsReachNoQuorumLetsOthersLead) {
  TestDriver leader = AsLeader();
  leader.Propose();
  for (uint64_t ask = 1; ask <= 11; ++ask) {
    ASSERT_TRUE(leader.state().IsLeader());
    for (uint64_t id : {2, 3}) LoseRecords(leader, id, ask);
    leader.Tick(300);
  }
  EXPECT_FALSE(leader.state().IsLeader());
  EXPECT_FALSE(Elapse(leader, 6000).Sent<PreVote>());
}

TEST(BroadcastPromise, AMemberWhoseNextRecordsWereCompactedSynchronisesAgain) {
  Options options = OptionsOf(1);
  options.max_inflight_bytes = options.retained_log_bytes = 1;
  TestDriver leader = AsLeader(Started(options));
  for (uint32_t counter : {1, 2, 3}) {
    leader.Propose();
    leader.Receive(2, Ack{2, Zxid(2, counter)});
  }
  TakeSnapshot(leader.core());
  EXPECT_TRUE(leader.Run().Sent<HistoryRequest>(3));
}

}  // namespace
}  // namespace quorate::consensus
