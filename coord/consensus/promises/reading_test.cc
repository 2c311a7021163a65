// Linearizable reads (PROTOCOL.md, 4.5).
// These tests cover section 6.4 of Ongaro's thesis.

#include <cstdint>

#include "coord/consensus/testing/test_roles.h"
#include "gtest/gtest.h"

namespace quorate::consensus {
namespace {

TEST(ReadPromise, AReadWaitsForAQuorumToAnswerALaterHeartbeat) {
  TestDriver leader = AsLeader(Started(WithLearner(4)));
  const HeartbeatAck earlier = AnswerTo(leader);
  EXPECT_EQ(leader.Read().reads, "");
  EXPECT_EQ(leader.Receive(2, earlier).reads, "");
  EXPECT_EQ(leader.Receive(4, AnswerTo(leader)).reads, "");
  EXPECT_EQ(leader.Receive(2, AnswerTo(leader)).reads, "2:0");
}

TEST(ReadPromise, ARoundCannotBeAnsweredBeforeItStarts) {
  TestDriver leader = AsLeader();
  HeartbeatAck answer = AnswerTo(leader);
  answer.read_round = 9;
  leader.Receive(2, answer);
  EXPECT_EQ(leader.Read().reads, "");
}

TEST(ReadPromise, AReadAtANewLeaderIncludesAllEarlierEpochs) {
  TestDriver leader = AsNewLeader();
  leader.Read();
  EXPECT_EQ(leader.Receive(2, AnswerTo(leader, Zxid(1, 0))).reads, "2:0");
}

TEST(ReadPromise, AFollowersRequestConfirmsOnlyItsOwnReads) {
  TestDriver leader = AsLeader();
  leader.Read();
  const Effects effects = leader.Receive(2, ReadRequest{2, 7});
  EXPECT_EQ(effects.Sent<ReadReply>(2).value().batch, 7u);
  EXPECT_EQ(effects.reads, "");
}

TEST(ReadPromise, ARequestForAnotherEpochOrLeaderIsNotAnswered) {
  TestDriver leader = AsLeader();
  EXPECT_FALSE(leader.Receive(2, ReadRequest{3, 7}).Sent<ReadReply>());
  EXPECT_FALSE(
      leader.Receive(2, ReadRequest{2, 7}, kOtherStamp).Sent<ReadReply>());
}

TEST(ReadPromise, AReadWaitsForAnOfferUnlessItsReceiverHasNotSyncedIt) {
  for (Zxid synced : {Zxid(2, 0), Zxid(2, 1)}) {
    TestDriver leader = AsLeader();
    Elapse(leader, 100, {2});
    leader.Propose();
    leader.Read();
    EXPECT_EQ(leader.Receive(3, AnswerTo(leader, Zxid(2, 0))).reads, "");
    EXPECT_EQ(leader.Receive(2, AnswerTo(leader, synced)).reads,
              ToString(synced));
  }
}

TEST(ReadPromise, AReplyAnswersOnlyItsOwnBatchAndOnlyOnce) {
  TestDriver member = AsFollower();
  const uint64_t batch = member.Read().Sent<ReadRequest>(2).value().batch;
  member.Read();
  const ReadReply reply = {2, batch, Zxid(2, 1)};
  EXPECT_EQ(member.Receive(2, reply).reads, "2:1");
  EXPECT_EQ(member.Receive(2, reply).reads, "");
}

TEST(ReadPromise, AReadFailsWithoutALeader) {
  EXPECT_EQ(Started().Read().reads, "failed");
  for (TestDriver member : {AsFollower(), AsLeader()}) {
    member.Read();
    EXPECT_EQ(member.Receive(3, Heartbeat{3, {}}).reads, "failed");
  }
}

TEST(ReadPromise, AReadFailsWhenItsMemberCampaigns) {
  TestDriver member = AsFollower();
  member.Read();
  EXPECT_EQ(member.Receive(2, TransferNow{2}).reads, "failed");
}

TEST(ReadPromise, AReadWhoseReplyIsLostFailsAfterTwoTimeouts) {
  TestDriver member = AsFollower();
  member.Read();
  for (const char* expected : {"", "", "failed", ""}) {
    member.Receive(2, Heartbeat{2, {}});
    EXPECT_EQ(member.Tick(400).reads, expected);
  }
}

}  // namespace
}  // namespace quorate::consensus
