// The way of writes to the leader: none waits for others, is lost, or is
// taken by a deposed leader.

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "absl/status/status.h"
#include "coord/base/zxid.h"
#include "coord/consensus/state/message.h"
#include "coord/replica/client_message.h"
#include "coord/replica/output.h"
#include "coord/replica/peer_message.h"
#include "coord/replica/replica.h"
#include "coord/replica/testing/harness.h"
#include "coord/tree/txn/request.h"
#include "gtest/gtest.h"

namespace quorate::replica {
namespace {

constexpr int64_t kMany = 100;

bool IsForward(const PeerEnvelope& envelope) {
  return std::holds_alternative<Forward>(envelope.message);
}
bool IsProposals(const consensus::Envelope& envelope) {
  return std::holds_alternative<consensus::Proposals>(envelope.message);
}

void WriteMany(Harness& harness, ConnectionId client, int64_t first = 1) {
  for (int64_t i = 0; i < kMany; ++i) {
    harness.Write(client, first + i,
                  CreateOf("/s", "", tree::CreateMode::kPersistentSequential));
  }
}

void ExpectAllAnswered(const Harness& harness, ConnectionId client) {
  const std::vector<Reply> replies = harness.Replies(client);
  ASSERT_EQ(replies.size(), static_cast<size_t>(kMany));
  for (const Reply& reply : replies) {
    EXPECT_TRUE(reply.status.ok()) << reply.status;
  }
}

// The link to the leader is slow, and loses nothing.
TEST(Forwarding, ABacklogWaitsAtTheFollowerAndIsSentOnce) {
  Harness harness(3);
  const int leader = harness.Elect();
  const ConnectionId client = harness.Open(harness.Follower());
  harness.hold_peer = IsForward;
  for (int64_t id = 1; id <= 6; ++id) {
    harness.Write(client, id,
                  CreateOf("/s", std::string(600'000, 'x'),
                           tree::CreateMode::kPersistentSequential));
  }
  for (int round = 0; round < 3; ++round) {
    harness.Advance(2'000);
    // Two fill the window, and their return widens it a little.
    EXPECT_LE(harness.num_held(), round == 0 ? 2u : 3u);
    harness.Release();
  }
  EXPECT_EQ(harness.Replies(client).size(), 6u);
  EXPECT_EQ(harness.member(leader).counters().duplicates, 0u);
}

TEST(Forwarding, AFastLinkOverADistanceCarriesSeveralMegabytesAtOnce) {
  Harness harness(3);
  harness.Elect();
  const ConnectionId client = harness.Open(harness.Follower());
  harness.hold_peer = IsForward;
  for (int64_t id = 1; id <= 24; ++id) {
    harness.Write(client, id,
                  tree::SetDataRequest{"/", std::string(600'000, 'x')});
  }
  for (int round = 0; round < 4; ++round) {
    harness.Advance(150);
    harness.Release();
  }
  EXPECT_GE(harness.num_held(), 6u);
}

TEST(Forwarding, AWriteIsResentWhenItsStreamWasLost) {
  Harness harness(3);
  harness.Elect();
  const ConnectionId client = harness.Open(harness.Follower());
  harness.drop_peer = IsForward;
  const int64_t tag = harness.Write(client, 1, CreateOf("/a"));
  harness.Settle();
  harness.drop_peer = nullptr;
  harness.Advance(kTickMs);
  EXPECT_TRUE(harness.HasReply(client, tag));
}

TEST(Forwarding, AWriteDoesNotWaitAtAFollowerForThoseInFlight) {
  Harness harness(3);
  harness.Elect();
  const int follower = harness.Follower();
  const ConnectionId many = harness.Open(follower);
  const ConnectionId one = harness.Open(follower);
  harness.hold_peer = IsForward;
  WriteMany(harness, many);
  harness.Settle();
  EXPECT_EQ(harness.num_held(), 1u);
  harness.Write(one, 1, CreateOf("/one"));
  harness.Settle();
  EXPECT_EQ(harness.num_held(), 2u);
  harness.hold_peer = nullptr;
  harness.Release();
  ExpectAllAnswered(harness, many);
  EXPECT_TRUE(harness.LastReply(one).status.ok());
}

TEST(Forwarding, AWriteDoesNotWaitAtTheLeaderForThoseInFlight) {
  Harness harness(3);
  const int leader = harness.Elect();
  const ConnectionId many = harness.Open(leader);
  const ConnectionId one = harness.Open(harness.Follower());
  harness.drop = IsProposals;  // nothing is committed any more
  WriteMany(harness, many);
  harness.Settle();
  const consensus::Zxid before = harness.member(leader).core().log().last();
  harness.Write(one, 1, CreateOf("/one"));
  harness.Settle();
  EXPECT_EQ(harness.member(leader).core().log().last(), before.Next());
  harness.drop = nullptr;
  harness.Advance(2'000);
  ExpectAllAnswered(harness, many);
  EXPECT_TRUE(harness.LastReply(one).status.ok());
}

TEST(Forwarding, WhatADeposedLeaderHasTakenIsWrittenOnceByTheNext) {
  Harness harness(3);
  const int old_leader = harness.Elect();
  const ConnectionId many = harness.Open(old_leader);
  const ConnectionId one = harness.Open(harness.Follower());
  harness.drop = IsProposals;
  WriteMany(harness, many);
  harness.Settle();
  const int64_t tag = harness.Write(one, 1, CreateOf("/one"));
  harness.Settle();
  EXPECT_FALSE(harness.HasReply(one, tag));
  harness.Isolate(old_leader);
  harness.drop = nullptr;
  harness.Advance(3'000);
  ASSERT_NE(harness.Leader(), 0);
  ASSERT_NE(harness.Leader(), old_leader);
  EXPECT_TRUE(harness.ReplyTo(one, tag).status.ok());
  harness.Heal();
  harness.Advance(3'000);
  for (int id = 1; id <= 3; ++id) {
    EXPECT_NE(harness.member(id).state().tree().Find("/one"), nullptr);
    EXPECT_EQ(harness.member(id).state().digest(),
              harness.member(harness.Leader()).state().digest());
  }
}

// What peers and the disk can begin with is handed out before much is applied.
class ApplyingTest : public testing::Test {
 protected:
  // `kMany` writes are about to be committed, and as many have just arrived.
  ApplyingTest()
      : leader_(harness_.Elect()),
        first_(harness_.Open(leader_)),
        second_(harness_.Open(leader_)) {
    harness_.HoldDisk(leader_);
    WriteMany(harness_, first_);
    harness_.Settle();
    WriteMany(harness_, second_);
    const uint64_t id = std::get<WriteBatch>(harness_.jobs(leader_).back()).id;
    before_ = member().state().applied();
    member().Written(id);
  }

  Replica& member() { return harness_.member(leader_); }

  Harness harness_{1};
  int leader_;
  ConnectionId first_;
  ConnectionId second_;
  consensus::Zxid before_;
};

TEST_F(ApplyingTest, TheDiskHasTheNextBatchBefore) {
  const Output early = member().TakeOutput();
  ASSERT_EQ(early.jobs.size(), 1u);
  EXPECT_EQ(std::get<WriteBatch>(early.jobs[0]).batch.append.size(), kMany);
  EXPECT_TRUE(early.deliveries.empty());
  EXPECT_EQ(member().state().applied(), before_);
  EXPECT_TRUE(member().AppliesNext());
  EXPECT_TRUE(member().HasMoreOutput());

  const Output rest = member().TakeOutput();
  EXPECT_EQ(rest.deliveries.size(), kMany);
  EXPECT_FALSE(member().AppliesNext());
  EXPECT_FALSE(member().HasMoreOutput());
}

TEST_F(ApplyingTest, ItIsNotPutOffTwice) {
  member().TakeOutput();
  WriteMany(harness_, first_, kMany + 1);
  EXPECT_EQ(member().TakeOutput().deliveries.size(), kMany);
}

TEST_F(ApplyingTest, AMemberThatStopsInBetweenAnswersNothing) {
  member().TakeOutput();
  member().StorageFailed(absl::DataLossError("the disk is gone"));
  const Output last = member().TakeOutput();
  EXPECT_EQ(member().state().applied(), before_);
  for (const Delivery& delivery : last.deliveries) {
    const auto* reply = std::get_if<Reply>(&delivery.message);
    EXPECT_TRUE(reply == nullptr || !reply->status.ok());
  }
  EXPECT_FALSE(member().AppliesNext());
}

}  // namespace
}  // namespace quorate::replica
