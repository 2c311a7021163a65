// Whose messages count (PROTOCOL.md, section 3, and rules 1, 2, 4 and 18).
// These tests cover the stale terms of Raft 5.1 and the removed servers of
// Raft 6.

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "coord/consensus/testing/test_roles.h"
#include "gtest/gtest.h"

namespace quorate::consensus {
namespace {

constexpr uint64_t kStranger = 8;
constexpr uint64_t kRemoved = 9;

// A message from member 2, and a member that acts on it.
struct Row {
  TestDriver receiver;
  Message message;
  uint64_t wrong_sender = 0;  // 0 if any member may send it
  bool has_epoch = true;
  // A member ignores or refuses what is meant for an empty machine.
  bool is_for_members = true;

  Envelope SentBy(uint64_t id) const { return From(id, 1, kEnsemble, message); }
};

// Returns one row for each kind of message. The receivers expect epoch 2.
std::vector<Row> EveryKind(Epoch epoch = 2) {
  const Configuration members = WithoutMember(kRemoved, WithLearner(kRemoved));
  const TestDriver idle = Started(members);
  TestDriver follower = AsFollower(idle);
  const uint64_t batch = follower.Read().Sent<ReadRequest>().value().batch;
  const TestDriver leader = AsNewLeader(idle);
  TestDriver sends_snapshot = AsNewLeader(StartedFromSnapshot(members));
  sends_snapshot.Receive(2, HistoryUpTo(Zxid(1, 0)));
  HistoryReply history = HistoryUpTo(Zxid(1, 1));
  SnapshotChunk chunk = WholeSnapshot();
  history.epoch = chunk.epoch = epoch;
  chunk.meta.zxid = Zxid(epoch, 5);
  const Refusal removed = {Rule::kOrderlyExit, "removed", {}, {}};
  const Incarnation disk = KeyOf(1).incarnation;
  return {
      {idle, PreVote{epoch, Zxid(1, 1)}},
      {AsPreCandidate(idle), PreVoteReply{epoch, true, 1}, kStranger},
      {idle, Vote{epoch, Zxid(1, 1)}},
      {AsCandidate(idle), VoteReply{epoch, true, epoch}, kStranger},
      {follower, TransferNow{epoch}, 3},
      {follower, HistoryRequest{epoch, 1}, 3},
      {leader, history, kStranger},
      {follower, Proposals{epoch, Zxid(epoch, 1), {}, {RecordAt(epoch, 2)}}, 3},
      {leader, Ack{epoch, Zxid(2, 0)}, kStranger},
      {follower, Heartbeat{epoch, Zxid(2, 1)}, 3},
      {leader, HeartbeatAck{epoch, 0, 0, Zxid(2, 0), Zxid(2, 0)}, kStranger},
      {leader, StaleEpoch{epoch, 5}, kStranger},
      {follower, chunk, 3},
      {sends_snapshot, SnapshotAck{epoch, Zxid(1, 1), 4}, 3},
      {leader, ReadRequest{epoch, 1}, kStranger},
      {follower, ReadReply{epoch, batch, Zxid(1, 1)}, 3},
      {follower, FoundingConfirm{5, disk}, 0, false, false},
      {follower, Founded{0, disk, Share(Founders(3))}, 0, false, false},
      {follower, FoundingVeto{0, removed}, 0, false, false},
      {leader, JoinRequest{}, 0, false},
      {follower, JoinReply{disk, true, "", {}}, 0, false, false},
      {follower, Refused{removed, Zxid()}, 0, false},
  };
}

bool SaysNo(const Message& message) {
  if (const auto* m = std::get_if<PreVoteReply>(&message)) return !m->granted;
  if (const auto* m = std::get_if<VoteReply>(&message)) return !m->granted;
  if (const auto* m = std::get_if<JoinReply>(&message)) return !m->admitted;
  return IsFinalWord(message) || std::holds_alternative<StaleEpoch>(message);
}

// Lists all that the member does in the next second, except for its refusals.
std::string NextSecond(TestDriver member) {
  std::string text;
  for (int step = 0; step <= 10; ++step) {
    const Effects effects = step == 0 ? member.Run() : member.Tick(100);
    for (const Envelope& envelope : effects.messages) {
      if (!SaysNo(envelope.message)) text += Describe(envelope) + "\n";
    }
    if (effects.has_written) text += "writes " + effects.appended + "\n";
    if (!effects.applied.empty()) text += "applies " + effects.applied + "\n";
    if (!effects.reads.empty()) text += "reads " + effects.reads + "\n";
    text += "tick\n";
  }
  return text;
}

std::string NextSecond(TestDriver member, const Envelope& envelope) {
  member.core().Step(envelope);
  return NextSecond(std::move(member));
}

void ExpectNoEffect(const TestDriver& member, const Envelope& envelope) {
  EXPECT_EQ(NextSecond(member, envelope), NextSecond(member))
      << "after " << Describe(envelope);
}

// This shows that the other tests of the table can fail.
TEST(SenderPromise, EveryKindOfMessageCountsFromTheRightSender) {
  size_t kind = 0;
  for (const Row& row : EveryKind()) {
    EXPECT_EQ(row.message.index(), kind++);
    const bool has_effect =
        NextSecond(row.receiver, row.SentBy(2)) != NextSecond(row.receiver);
    EXPECT_EQ(has_effect, row.is_for_members) << Describe(row.message);
  }
  EXPECT_EQ(kind, std::variant_size_v<Message>);
}

TEST(SenderPromise, NoMessageOfAnOldEpochCounts) {
  for (const Row& row : EveryKind(/*epoch=*/1)) {
    if (row.has_epoch) ExpectNoEffect(row.receiver, row.SentBy(2));
  }
}

TEST(SenderPromise, NoMessageOfAnotherIncarnationCounts) {
  for (const Row& row : EveryKind())
    ExpectNoEffect(row.receiver, FromOtherDisk(2, row.message));
}

TEST(SenderPromise, NoMessageOfARemovedMemberCounts) {
  for (const Row& row : EveryKind())
    ExpectNoEffect(row.receiver, row.SentBy(kRemoved));
}

TEST(SenderPromise, NoMessageOfTheWrongSenderCounts) {
  for (const Row& row : EveryKind()) {
    if (row.wrong_sender != 0)
      ExpectNoEffect(row.receiver, row.SentBy(row.wrong_sender));
  }
}

TEST(SenderPromise, NoMessageOfAnotherEnsembleCounts) {
  for (const Row& row : EveryKind())
    ExpectNoEffect(row.receiver, From(2, 1, kOtherEnsemble, row.message));
}

TEST(SenderPromise, NoMessageForAnotherMemberCounts) {
  for (const Row& row : EveryKind()) {
    ExpectNoEffect(row.receiver, From(2, 3, kEnsemble, row.message));
    ExpectNoEffect(row.receiver, From(2, 3, EnsembleId(), row.message));
  }
}

TEST(SenderPromise, NoMessageOfItsOwnCloneCounts) {
  for (const Row& row : EveryKind()) {
    Envelope envelope = row.SentBy(1);
    envelope.from_address = "clone:1";
    ExpectNoEffect(row.receiver, envelope);
  }
}

TEST(SenderPromise, AnEmptyMachineCanOnlyAskToJoin) {
  for (const Row& row : EveryKind()) {
    if (!std::holds_alternative<JoinRequest>(row.message))
      ExpectNoEffect(row.receiver, FromNewcomer(2, row.message));
  }
}

TEST(SenderPromise, AnEmptyMachineActsOnNoMessageForMembers) {
  for (const Row& row : EveryKind()) {
    if (row.is_for_members) ExpectNoEffect(AsJoiner(), row.SentBy(2));
  }
}

TEST(SenderPromise, AStoppedMemberActsOnNoMessage) {
  for (Row& row : EveryKind()) {
    row.receiver.core().StorageFailed("test");
    ExpectNoEffect(row.receiver, row.SentBy(2));
  }
}

TEST(SenderPromise, ARefusalIsNeverAnswered) {
  for (Row& row : EveryKind()) {
    if (!IsFinalWord(row.message)) continue;
    for (const Envelope& envelope :
         {FromOtherDisk(2, row.message), row.SentBy(kRemoved),
          From(2, 1, kOtherEnsemble, row.message)}) {
      EXPECT_TRUE(row.receiver.Receive(envelope).messages.empty());
    }
  }
}

TEST(SenderPromise, AnotherIncarnationIsRefusedUnderRule4) {
  const Effects effects = Started().Receive(FromOtherDisk(2, PreVote{}));
  EXPECT_EQ(effects.Sent<Refused>(2).value().refusal.rule, Rule::kIncarnation);
  EXPECT_EQ(effects.Count(EventKind::kRefused), 1);
}

// Only uncommitted configurations list voter 4. The message filter does not
// judge by those, so the candidate and the leader must check it themselves.
TestDriver WithUncommittedVoter() {
  const Configuration added = WithLearner(4);
  DurableState disk = DiskWith(Founders(3));
  disk.log.push_back(RecordAt(1, 2, added));
  disk.log.push_back(RecordAt(1, 3, added.Enter(Promotion(added, 4)).value()));
  return {OptionsOf(1), disk};
}

TEST(SenderPromise, AnotherIncarnationOfAnUncommittedVoterCannotVote) {
  TestDriver member = AsCandidate(WithUncommittedVoter());
  const VoteReply yes = {2, true, 2};
  member.Receive(2, yes);
  EXPECT_EQ(member.Receive(FromOtherDisk(4, yes)).appended, "");
  EXPECT_EQ(member.Receive(4, yes).appended, "2:0");
}

TEST(SenderPromise, AnotherIncarnationOfAnUncommittedVoterCannotAcknowledge) {
  TestDriver leader = AsNewLeader(WithUncommittedVoter());
  const Ack ack = {2, Zxid(2, 0)};
  leader.Receive(2, ack);
  EXPECT_EQ(leader.Receive(FromOtherDisk(4, ack)).applied, "");
  EXPECT_EQ(leader.Receive(4, ack).applied, "1:1 1:2 1:3 2:0");
}

TEST(SenderPromise, ARemovedMemberThatCampaignsOrLeadsLearnsOfItsRemoval) {
  TestDriver member = Started(WithoutMember(4, Founders(4)));
  for (const Message& message :
       {Message(PreVote{}), Message(Vote{}), Message(Heartbeat{}),
        Message(JoinRequest{})}) {
    EXPECT_EQ(member.Receive(4, message).Sent<Refused>(4).value().refusal.rule,
              Rule::kOrderlyExit);
  }
}

// Leader 2 has removed itself in 2:3, and 2:4 follows that record.
TestDriver FollowerOfRemovedLeader(Zxid commit) {
  const Configuration joint =
      Founders(3).Enter(Removal(Founders(3), 2)).value();
  TestDriver member = AsFollower();
  member.Receive(
      2, Proposals{2,
                   Zxid(2, 1),
                   commit,
                   {RecordAt(2, 2, joint), RecordAt(2, 3, joint.LeaveJoint()),
                    RecordAt(2, 4)}});
  return member;
}

TEST(SenderPromise, ARemovedLeaderIsHeardWhileItHandsOver) {
  TestDriver member = FollowerOfRemovedLeader(Zxid(2, 4));
  EXPECT_TRUE(member.Receive(2, Heartbeat{2, {}}).Sent<HeartbeatAck>());
  EXPECT_TRUE(member.Receive(2, TransferNow{2}).Sent<Vote>(3));
}

TEST(SenderPromise, ARemovedLeaderGetsVotesOnlyUntilItsRemovalIsDone) {
  const Vote vote = {3, Zxid(2, 4)};
  TestDriver member = FollowerOfRemovedLeader(Zxid(2, 3));
  EXPECT_TRUE(member.Receive(2, vote).Sent<VoteReply>().value().granted);
  TestDriver done = FollowerOfRemovedLeader(Zxid(2, 4));
  EXPECT_FALSE(done.Receive(2, vote).Sent<VoteReply>());
}

TEST(SenderPromise, AMessageForAnotherMemberIsReportedButNotAnswered) {
  const Effects effects = Started().Receive(From(2, 3, kEnsemble, PreVote{}));
  EXPECT_EQ(effects.Count(EventKind::kRefused), 1);
  EXPECT_TRUE(effects.messages.empty());
}

// A JoinRequest would get it admitted to an ensemble that it has not chosen.
TEST(SenderPromise, AnEmptyMachineDoesNotAnswerAHeartbeatForAnotherMember) {
  const Envelope call = From(2, 3, kEnsemble, Heartbeat{});
  EXPECT_TRUE(AsJoiner().Receive(call).messages.empty());
}

}  // namespace
}  // namespace quorate::consensus
