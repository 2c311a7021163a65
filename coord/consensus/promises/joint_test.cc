// Elections, commits and reads need both majorities of a joint configuration
// (PROTOCOL.md, 4.8, and rule 9).
// These tests cover Raft 6, and section 4.3 of Ongaro's thesis.

#include <cstdint>
#include <utility>

#include "coord/consensus/testing/test_roles.h"
#include "gtest/gtest.h"

namespace quorate::consensus {
namespace {

// Member 1 has stored the joint configuration from {1 2 3 4 5} to {1 2 3}. With
// member 2, it is a majority of only the new voters. With members 4 and 5, it
// is a majority of only the old ones.
TestDriver WhileShrinking() {
  const Configuration five = Founders(5);
  MembershipChange change = Removal(five, 4);
  change.remove.push_back({5});
  DurableState disk = DiskWith(five);
  disk.log.push_back(RecordAt(1, 2, five.Enter(change).value()));
  return {OptionsOf(1), std::move(disk)};
}

// It has sent 2:0 to all members, and none has acknowledged it.
TestDriver LeadingWhileShrinking() {
  TestDriver leader = AsNewLeader(WhileShrinking());
  ReceiveFromAll(leader, HistoryUpTo(Zxid(1, 2)));
  return leader;
}

TEST(JointPromise, AnElectionNeedsAMajorityOfTheOldVoters) {
  TestDriver member = AsCandidate(WhileShrinking());
  const VoteReply yes = {.epoch = 2, .granted = true, .accepted_epoch = 2};
  EXPECT_EQ(member.Receive(2, yes).appended, "");
  EXPECT_EQ(member.Receive(4, yes).appended, "2:0");
}

TEST(JointPromise, AnElectionNeedsAMajorityOfTheNewVoters) {
  TestDriver member = AsCandidate(WhileShrinking());
  const VoteReply yes = {.epoch = 2, .granted = true, .accepted_epoch = 2};
  for (uint64_t id : {4, 5}) EXPECT_EQ(member.Receive(id, yes).appended, "");
  EXPECT_EQ(member.Receive(2, yes).appended, "2:0");
}

TEST(JointPromise, ACommitNeedsAMajorityOfTheOldVoters) {
  TestDriver leader = LeadingWhileShrinking();
  const Ack ack = {2, Zxid(2, 0)};
  EXPECT_EQ(leader.Receive(2, ack).applied, "");
  EXPECT_EQ(leader.Receive(4, ack).applied, "1:1 1:2 2:0");
}

TEST(JointPromise, ACommitNeedsAMajorityOfTheNewVoters) {
  TestDriver leader = LeadingWhileShrinking();
  const Ack ack = {2, Zxid(2, 0)};
  for (uint64_t id : {4, 5}) EXPECT_EQ(leader.Receive(id, ack).applied, "");
  EXPECT_EQ(leader.Receive(2, ack).applied, "1:1 1:2 2:0");
}

TEST(JointPromise, AReadNeedsAMajorityOfTheOldVoters) {
  TestDriver leader = LeadingWhileShrinking();
  leader.Read();
  const HeartbeatAck answer = AnswerTo(leader, Zxid(1, 2));
  EXPECT_EQ(leader.Receive(2, answer).reads, "");
  EXPECT_EQ(leader.Receive(4, answer).reads, "2:0");
}

TEST(JointPromise, AReadNeedsAMajorityOfTheNewVoters) {
  TestDriver leader = LeadingWhileShrinking();
  leader.Read();
  const HeartbeatAck answer = AnswerTo(leader, Zxid(1, 2));
  for (uint64_t id : {4, 5}) EXPECT_EQ(leader.Receive(id, answer).reads, "");
  EXPECT_EQ(leader.Receive(2, answer).reads, "2:0");
}

}  // namespace
}  // namespace quorate::consensus
