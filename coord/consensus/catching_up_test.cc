// What a member that joins or returns can rely on.

#include <cstdint>
#include <deque>
#include <string>
#include <utility>
#include <variant>

#include "coord/base/bytes.h"
#include "coord/consensus/life_cycle/standing.h"
#include "coord/consensus/state/compaction.h"
#include "coord/consensus/testing/test_core.h"
#include "gtest/gtest.h"

namespace quorate::consensus {
namespace {

Core MakeJoiner() {
  Options options = OptionsOf(4);
  options.seeds = {AddressOf(2), AddressOf(3)};
  return {options, EmptyDisk(4), /*seed=*/4};
}

// Member 1 leads member 2. Member 3 is down, so the quorum needs both.
class CatchingUpTest : public testing::Test {
 protected:
  void SetUp() override {
    Lead(leader_);
    leader_.Tick(100);
    DeliverAll();
    ASSERT_EQ(leader_.state().commit(), leader_.state().log().last());
  }

  void Deliver(const Envelope& envelope) {
    for (Core* core : {&leader_, &follower_, &joiner_}) {
      if (core->state().options().address == envelope.to_address)
        core->Step(envelope);
    }
  }

  // No time passes, so nothing is repeated.
  void DeliverAll() {
    for (bool is_busy = true; std::exchange(is_busy, false);) {
      for (Core* core : {&leader_, &follower_, &joiner_}) {
        for (const Envelope& envelope : Settle(*core)) {
          Deliver(envelope);
          is_busy = true;
        }
      }
    }
  }

  void ProposeBatches(int count) {
    const Bytes data =
        MakeBytes(std::string(leader_.state().options().max_batch_bytes, 'x'));
    for (int i = 0; i < count; ++i) ASSERT_TRUE(leader_.Propose(data).ok());
  }

  // The connection for the follower's records delivers nothing in this time.
  void RunWhileRecordsWait(int64_t ms) {
    for (; ms > 0; ms -= 50) {
      leader_.Tick(50);
      follower_.Tick(50);
      for (Envelope& envelope : Settle(leader_)) {
        if (envelope.to != follower_.state().key().id) continue;
        const auto* heartbeat = std::get_if<Heartbeat>(&envelope.message);
        if (heartbeat != nullptr && heartbeat->overtakes) {
          Deliver(envelope);
        } else {
          waiting_.push_back(std::move(envelope));
        }
      }
      for (const Envelope& envelope : Settle(follower_)) Deliver(envelope);
    }
  }

  Core leader_{OptionsOf(1), MemberDisk(1, 3), /*seed=*/1};
  Core follower_{OptionsOf(2), MemberDisk(2, 3), /*seed=*/2};
  Core joiner_ = MakeJoiner();
  std::deque<Envelope> waiting_;
};

TEST_F(CatchingUpTest, SlowRecordsCauseNoElectionAndAreSentOnce) {
  for (int time = 0; time < 2; ++time) {
    ProposeBatches(4);
    RunWhileRecordsWait(5'000);
    ASSERT_TRUE(leader_.state().IsLeader());
    EXPECT_EQ(follower_.state().leader(), leader_.state().key().id);
    for (const Envelope& envelope : std::exchange(waiting_, {})) {
      EXPECT_FALSE(std::holds_alternative<HistoryRequest>(envelope.message));
      Deliver(envelope);
    }
    DeliverAll();
    EXPECT_EQ(follower_.state().commit(), leader_.state().log().last());
  }
}

TEST_F(CatchingUpTest, RecordsThatWereOvertakenAndLostAreSentAgain) {
  ProposeBatches(4);
  RunWhileRecordsWait(1'000);
  leader_.Tick(100);
  DeliverAll();
  EXPECT_EQ(follower_.state().commit(), leader_.state().log().last());
}

TEST_F(CatchingUpTest, AReadNeitherWaitsForAnEarlierRoundNorReliesOnIt) {
  std::deque<Envelope> heartbeats;
  for (const uint64_t token : {1u, 2u}) {
    leader_.RequestRead(token);
    for (const Envelope& envelope : Settle(leader_)) {
      if (envelope.to == follower_.state().key().id)
        heartbeats.push_back(envelope);
    }
  }
  ASSERT_EQ(heartbeats.size(), 2u);
  for (const uint64_t token : {1u, 2u}) {
    Deliver(heartbeats[token - 1]);
    for (const Envelope& envelope : Settle(follower_)) Deliver(envelope);
    const Output output = leader_.TakeOutput();
    ASSERT_EQ(output.reads.size(), 1u);
    EXPECT_EQ(output.reads[0].token, token);
  }
}

TEST_F(CatchingUpTest, AJoinerThatAsksAFollowerWaitsForNoTimer) {
  joiner_.Tick(0);
  DeliverAll();
  EXPECT_EQ(joiner_.state().commit(), leader_.state().log().last());
}

TEST_F(CatchingUpTest, AJoinerIsNotAdmittedByAnEarlierCommit) {
  ProposeBatches(1);
  const Zxid earlier = leader_.state().log().last();
  leader_.Step(
      From(4, 1, EnsembleId(), JoinRequest{ProfileOf(joiner_.state())}));
  ASSERT_NE(leader_.state().configuration().Find(joiner_.state().key()),
            nullptr);
  leader_.Step(From(2, 1, kEnsemble, Ack{1, earlier}));
  for (const Envelope& envelope : Settle(leader_)) Deliver(envelope);
  ASSERT_EQ(leader_.state().commit(), earlier);
  EXPECT_TRUE(joiner_.state().hard_state().ensemble.IsNone());
}

TEST_F(CatchingUpTest, MembersThatNameEachOtherAreNotFlooded) {
  const Incarnation incarnation = joiner_.state().key().incarnation;
  joiner_.Step(
      From(2, 4, kEnsemble, JoinReply{incarnation, false, AddressOf(3), {}}));
  EXPECT_EQ(Settle(joiner_).size(), 1u);
  joiner_.Step(
      From(3, 4, kEnsemble, JoinReply{incarnation, false, AddressOf(2), {}}));
  EXPECT_TRUE(Settle(joiner_).empty());
}

TEST_F(CatchingUpTest, ASnapshotBeginsDuringTheAdmissionButNotForADeadJoiner) {
  // The leader drops its oldest records once member 3 counts as dead.
  ProposeBatches(40);
  for (int i = 0; i < 1'000 && leader_.state().log().base().IsNone(); ++i) {
    leader_.Tick(100);
    DeliverAll();
  }
  ASSERT_FALSE(NeedsSnapshot(leader_.state()));
  leader_.Step(
      From(5, 1, EnsembleId(), JoinRequest{ProfileOf(joiner_.state())}));
  EXPECT_TRUE(NeedsSnapshot(leader_.state()));
  DeliverAll();
  EXPECT_FALSE(NeedsSnapshot(leader_.state()));
}

}  // namespace
}  // namespace quorate::consensus
