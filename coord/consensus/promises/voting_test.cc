// Elections and transfers of leadership (PROTOCOL.md, 4.2, 4.6 and 4.7).
// These tests cover Raft 5.2 and 5.4.1, and sections 3.10 and 9.6 of Ongaro's
// thesis.

#include <cstdint>
#include <limits>

#include "coord/consensus/testing/test_roles.h"
#include "gtest/gtest.h"

namespace quorate::consensus {
namespace {

bool Grants(TestDriver& voter, uint64_t candidate, const Vote& vote) {
  return voter.Receive(candidate, vote).Sent<VoteReply>().value().granted;
}

bool Grants(TestDriver& voter, uint64_t candidate, const PreVote& vote) {
  return voter.Receive(candidate, vote).Sent<PreVoteReply>().value().granted;
}

TEST(ElectionPromise, AVoterCampaignsOnlyAfterItsLeaderFallsSilent) {
  TestDriver member = AsFollower();
  for (int i = 0; i < 5; ++i) {
    EXPECT_FALSE(member.Tick(499).Sent<PreVote>());
    member.Receive(2, Heartbeat{2, {}});
  }
  EXPECT_TRUE(member.Tick(1000).Sent<PreVote>());
}

TEST(ElectionPromise, APreVoteStoresNothingOnEitherSide) {
  EXPECT_FALSE(Started().Tick(1000).has_written);
  EXPECT_FALSE(Started().Receive(2, PreVote{2, Zxid(1, 1)}).has_written);
}

TEST(ElectionPromise, ACandidateStoresItsOwnVoteBeforeItAsksForVotes) {
  TestDriver member = AsPreCandidate();
  member.StallDisk();
  EXPECT_FALSE(member.Receive(2, PreVoteReply{2, true, 1}).Sent<Vote>());
  EXPECT_TRUE(member.Sync().Sent<Vote>());
  EXPECT_TRUE(member.disk().hard_state.voted_for == KeyOf(1));
}

TEST(ElectionPromise, TheOnlyVoterLeadsOnlyOnceItsVoteIsDurable) {
  TestDriver member = Started(Founders(1));
  member.StallDisk();
  EXPECT_EQ(member.Tick(1000).appended, "");
  EXPECT_EQ(member.Sync().appended, "2:0");
}

TEST(ElectionPromise, AMemberHasOneVoteInAnEpochEvenAfterARestart) {
  TestDriver member = Started();
  const Vote vote = {2, Zxid(1, 1)};
  EXPECT_TRUE(Grants(member, 2, vote));
  member.Restart();
  EXPECT_FALSE(Grants(member, 3, vote));
  EXPECT_TRUE(Grants(member, 2, vote));
}

TEST(ElectionPromise, APreVoteNeedsAnEpochAboveTheAcceptedOne) {
  TestDriver member = Started();
  member.Receive(2, Vote{2, Zxid(1, 1)});
  EXPECT_FALSE(Grants(member, 2, PreVote{2, Zxid(1, 1)}));
  EXPECT_TRUE(Grants(member, 2, PreVote{3, Zxid(1, 1)}));
}

TEST(ElectionPromise, AShorterLogGetsNoVoteAndRaisesNoEpoch) {
  TestDriver member = Started();
  EXPECT_FALSE(Grants(member, 2, PreVote{9, Zxid(1, 0)}));
  EXPECT_FALSE(Grants(member, 2, Vote{9, Zxid(1, 0)}));
  EXPECT_EQ(member.disk().hard_state.accepted_epoch, 1u);
}

// The voter's log ends at 2:1. After a restart, it has no leader to stay with.
TEST(ElectionPromise, ALongerLogOfAnEarlierEpochGetsNoVote) {
  TestDriver member = AsFollower();
  member.Restart();
  EXPECT_FALSE(Grants(member, 3, Vote{3, Zxid(1, 9)}));
  EXPECT_TRUE(Grants(member, 3, Vote{3, Zxid(2, 1)}));
}

TEST(ElectionPromise, ALongerLogOfAnotherHistoryGetsNoVote) {
  TestDriver member = Started();
  Vote vote = {2, Zxid(1, 9)};
  vote.epochs.Append({1, kOtherStamp, kFoundingZxid});
  EXPECT_FALSE(Grants(member, 2, vote));
}

TEST(ElectionPromise, AVoteCountsOnlyInItsEpoch) {
  TestDriver member = AsCandidate();
  EXPECT_EQ(member.Receive(2, VoteReply{1, true, 1}).appended, "");
  EXPECT_EQ(member.Receive(2, VoteReply{2, true, 2}).appended, "2:0");
}

TEST(ElectionPromise, APreVoteIsNotAVote) {
  EXPECT_EQ(AsCandidate().Receive(3, PreVoteReply{2, true, 1}).appended, "");
  EXPECT_FALSE(AsPreCandidate().Receive(3, VoteReply{2, true, 2}).Sent<Vote>());
}

TEST(ElectionPromise, ARepeatedVoteCountsOnce) {
  TestDriver member = AsCandidate(Started(Founders(5)));
  member.Receive(2, VoteReply{2, true, 2});
  EXPECT_EQ(member.Receive(2, VoteReply{2, true, 2}).appended, "");
  EXPECT_EQ(member.Receive(3, VoteReply{2, true, 2}).appended, "2:0");
}

TEST(ElectionPromise, OnlyAVoterRaisesTheEpochOfTheNextCampaign) {
  TestDriver member = AsPreCandidate(Started(WithLearner(4)));
  member.Receive(2, PreVoteReply{2, false, 5});
  member.Receive(4, PreVoteReply{2, false, 9});
  EXPECT_EQ(member.Tick(1000).Sent<PreVote>().value().epoch, 6u);
}

TEST(ElectionPromise, ALearnerGrantsVotesButNeverCampaigns) {
  TestDriver learner = Started(WithLearner(4), 4);
  EXPECT_FALSE(Elapse(learner, 2000).Sent<PreVote>());
  EXPECT_TRUE(Grants(learner, 2, Vote{2, Zxid(1, 1)}));
}

TEST(ElectionPromise, ALearnerWithoutALeaderAsksOncePerTimeoutIfItBelongs) {
  TestDriver learner = Started(WithLearner(4), 4);
  EXPECT_TRUE(learner.Tick(1000).Sent<JoinRequest>());
  EXPECT_FALSE(learner.Tick(400).Sent<JoinRequest>());
}

TEST(ElectionPromise, ALiveLeaderIsNotDisturbed) {
  for (TestDriver member : {AsFollower(), AsLeader()}) {
    EXPECT_FALSE(Grants(member, 3, PreVote{3, Zxid(2, 1)}));
    EXPECT_FALSE(Grants(member, 3, Vote{3, Zxid(2, 1)}));
  }
}

TEST(ElectionPromise, ACandidateThatVotesForARivalGivesUp) {
  TestDriver member = AsCandidate();
  EXPECT_TRUE(Grants(member, 3, Vote{3, Zxid(1, 1)}));
  EXPECT_EQ(member.Receive(2, VoteReply{2, true, 2}).appended, "");
}

TEST(ElectionPromise, ARivalsPreVoteDoesNotEndACampaignForVotes) {
  TestDriver member = AsCandidate();
  member.Receive(3, PreVote{3, Zxid(1, 1)});
  EXPECT_EQ(member.Receive(2, VoteReply{2, true, 2}).appended, "2:0");
}

TEST(ElectionPromise, AVoterGivesItsCandidateTimeForSlowSyncs) {
  TestDriver member = Started();
  member.core().ReportFsync(1000);
  member.Receive(2, Vote{2, Zxid(1, 1)});
  EXPECT_FALSE(Elapse(member, 4000).Sent<PreVote>());
}

TEST(ElectionPromise, FailedElectionsLengthenTheWaitUntilALeaderIsHeard) {
  TestDriver member = Started();
  for (Epoch epoch : {2, 3, 4}) member.Receive(2, Vote{epoch, Zxid(1, 1)});
  EXPECT_FALSE(member.Tick(1000).Sent<PreVote>());
  member.Receive(2, Heartbeat{4, {}});
  member.Receive(2, Vote{5, Zxid(1, 1)});
  EXPECT_TRUE(member.Tick(1000).Sent<PreVote>());
}

TEST(ElectionPromise, AGrantedPreVoteDoesNotEndTheFollowing) {
  TestDriver member = AsFollower();
  EXPECT_TRUE(Grants(member, 2, PreVote{3, Zxid(2, 1)}));
  EXPECT_TRUE(member.Read().Sent<ReadRequest>(2));
}

TEST(ElectionPromise, OnlyTheLossOfTheLeadersConnectionStartsACampaign) {
  TestDriver member = AsFollower();
  member.core().PeerGone(AddressOf(3));
  EXPECT_FALSE(member.Run().Sent<PreVote>());
  member.core().PeerGone(AddressOf(2));
  EXPECT_TRUE(member.Run().Sent<PreVote>());
}

TEST(ElectionPromise, ALearnerThatLosesItsLeadersConnectionVotesAtOnce) {
  TestDriver learner = AsFollower(Started(WithLearner(4), 4));
  learner.core().PeerGone(AddressOf(2));
  EXPECT_TRUE(Grants(learner, 3, Vote{3, Zxid(2, 1)}));
}

TEST(ElectionPromise, EpochNumbersNeverWrapAround) {
  TestDriver member = Started();
  member.Receive(2, Heartbeat{std::numeric_limits<Epoch>::max(), {}});
  EXPECT_FALSE(member.Tick(1000).Sent<PreVote>());
  EXPECT_TRUE(member.state().IsStopped());
}

TEST(ElectionPromise, ALeaderStepsDownWithoutAQuorumOfVoters) {
  TestDriver leader = AsLeader(Started(WithLearner(4)));
  Elapse(leader, 1000, {2});
  EXPECT_TRUE(leader.state().IsLeader());
  Elapse(leader, 500, {4});
  EXPECT_FALSE(leader.state().IsLeader());
}

TEST(ElectionPromise, ALeaderStartsANewEpochOnlyForAHigherOne) {
  TestDriver leader = AsLeader();
  EXPECT_FALSE(leader.Receive(2, StaleEpoch{2, 2}).Sent<PreVote>());
  const Effects effects = leader.Receive(2, StaleEpoch{2, 5});
  EXPECT_EQ(effects.Sent<PreVote>().value().epoch, 6u);
  EXPECT_EQ(effects.Count(EventKind::kFreshEpoch), 1);
}

TEST(TransferPromise, OnlyThePresentLeaderOrdersATransferInItsEpoch) {
  TestDriver member = AsFollower();
  EXPECT_FALSE(member.Receive(3, TransferNow{2}).Sent<Vote>());
  EXPECT_FALSE(member.Receive(2, TransferNow{1}).Sent<Vote>());
  const Vote vote = member.Receive(2, TransferNow{2}).Sent<Vote>().value();
  EXPECT_EQ(vote.transfer_of, 2u);
}

TEST(TransferPromise, ALearnerDoesNotObeyATransfer) {
  TestDriver learner = AsFollower(Started(WithLearner(4), 4));
  EXPECT_FALSE(learner.Receive(2, TransferNow{2}).Sent<Vote>());
}

TEST(TransferPromise, AnOldTransferDoesNotDisturbALeader) {
  TestDriver member = AsFollower();
  EXPECT_FALSE(Grants(member, 3, Vote{3, Zxid(2, 1), /*transfer_of=*/1}));
  EXPECT_TRUE(Grants(member, 3, Vote{3, Zxid(2, 1), /*transfer_of=*/2}));
}

TEST(TransferPromise, OnlyAnotherVoterCanBeTheSuccessor) {
  TestDriver leader = AsLeader(Started(WithLearner(4)));
  for (uint64_t id : {1, 4, 8})
    EXPECT_FALSE(leader.core().TransferLeadership({id}).ok()) << id;
}

TEST(TransferPromise, TheOrderIsSentAsSoonAsTheSuccessorHasTheWholeLog) {
  TestDriver leader = AsLeader();
  leader.Propose();
  ASSERT_TRUE(leader.core().TransferLeadership({2}).ok());
  EXPECT_FALSE(leader.Receive(3, Ack{2, Zxid(2, 1)}).Sent<TransferNow>());
  EXPECT_TRUE(leader.Receive(2, Ack{2, Zxid(2, 1)}).Sent<TransferNow>(2));
}

TestDriver TransferringTo2() {
  TestDriver leader = AsLeader();
  EXPECT_TRUE(leader.core().TransferLeadership({2}).ok());
  leader.Run();
  return leader;
}

TEST(TransferPromise, OnlyATickRepeatsTheOrder) {
  TestDriver leader = TransferringTo2();
  EXPECT_FALSE(leader.Receive(3, AnswerTo(leader)).Sent<TransferNow>());
  EXPECT_TRUE(leader.Tick(100).Sent<TransferNow>(2));
}

TEST(TransferPromise, WritesPauseUntilTheSuccessorFallsSilent) {
  TestDriver leader = TransferringTo2();
  EXPECT_EQ(leader.Propose().appended, "");
  Elapse(leader, 500, {3});
  EXPECT_EQ(leader.Propose().appended, "2:1");
}

TEST(TransferPromise, WritesResumeIfTheSuccessorNeverCampaigns) {
  TestDriver leader = TransferringTo2();
  Elapse(leader, 2000, {2, 3});
  EXPECT_EQ(leader.Propose().appended, "");
  Elapse(leader, 600, {2, 3});
  EXPECT_EQ(leader.Propose().appended, "2:1");
}

TEST(TransferPromise, TheLeaderDoesNotCampaignAgainstItsSuccessor) {
  EXPECT_FALSE(TransferringTo2().Receive(2, StaleEpoch{2, 3}).Sent<PreVote>());
}

TEST(TransferPromise, ALeaderWithAStalledDiskHandsOverToAQuorumOfOthers) {
  TestDriver leader = AsLeader();
  leader.StallDisk();
  leader.Propose();
  EXPECT_FALSE(Elapse(leader, 3000, {2}).Sent<TransferNow>());
  EXPECT_TRUE(Elapse(leader, 200, {2, 3}).Sent<TransferNow>());
}

}  // namespace
}  // namespace quorate::consensus
