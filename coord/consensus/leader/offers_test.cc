// The conditions for an offer that no scenario can set up.

#include "coord/consensus/leader/offers.h"

#include <algorithm>
#include <cstdint>
#include <variant>
#include <vector>

#include "coord/base/bytes.h"
#include "coord/consensus/testing/test_core.h"
#include "gtest/gtest.h"

namespace quorate::consensus {
namespace {

constexpr Zxid kNewLeader(1, 0);

void AnswerHeartbeat(Core& core, uint64_t from, Zxid synced,
                     uint64_t round = 0) {
  core.Step(From(from, 1, kEnsemble,
                 HeartbeatAck{.epoch = 1,
                              .read_round = round,
                              .received = kNewLeader,
                              .durable = kNewLeader,
                              .synced = synced}));
}

// Member 2 is streaming, and member 3 has not said what it lacks.
Core LeaderOfThree(Zxid synced) {
  Core core(OptionsOf(1), MemberDisk(1, 3), 1);
  Lead(core);
  core.Tick(300);
  AnswerAsEmpty(core, 2, LastAsk(Settle(core), {2}));
  Settle(core);
  AnswerHeartbeat(core, 2, synced);
  AnswerHeartbeat(core, 3, kNewLeader);
  Settle(core);
  EXPECT_EQ(core.state().commit(), kNewLeader);
  return core;
}

std::vector<MemberId> ProposeAndListOffers(Core& core) {
  EXPECT_TRUE(core.Propose(MakeBytes("x")).ok());
  std::vector<MemberId> receivers;
  for (const Envelope& envelope : Settle(core)) {
    const auto* proposals = std::get_if<Proposals>(&envelope.message);
    if (proposals != nullptr && !proposals->offer.IsNone())
      receivers.push_back(envelope.to);
  }
  return receivers;
}

TEST(OffersTest, OnlyAStreamingMemberGetsOne) {
  Core core = LeaderOfThree(kNewLeader);
  EXPECT_EQ(ProposeAndListOffers(core), std::vector{MemberId{2}});
}

TEST(OffersTest, AMemberOfAnOlderReleaseGetsNone) {
  Core core = LeaderOfThree(Zxid());
  EXPECT_TRUE(ProposeAndListOffers(core).empty());
}

// It may have taken the offer before it was rolled back to that release.
TEST(OffersTest, AnAnswerOfAnOlderReleaseReleasesNoRead) {
  Core core = LeaderOfThree(kNewLeader);
  ASSERT_FALSE(ProposeAndListOffers(core).empty());
  core.RequestRead(7);
  Settle(core);
  AnswerHeartbeat(core, 2, Zxid(), /*round=*/1);
  EXPECT_TRUE(core.TakeOutput().reads.empty());
  AnswerHeartbeat(core, 2, kNewLeader, /*round=*/1);
  EXPECT_EQ(core.TakeOutput().reads.size(), 1u);
}

TEST(OffersTest, AReadShowsTheOfferToAMemberThatIsRemovedMeanwhile) {
  Core core(OptionsOf(1), MemberDisk(1, 4), 1);
  Lead(core, {2, 3});
  core.Tick(300);
  const std::vector<Envelope> asks = Settle(core);
  for (const uint64_t id : {2, 3, 4})
    AnswerAsEmpty(core, id, LastAsk(asks, {id}));
  while (core.state().now_ms() < 2 * Limits().stabilisation_ms) {
    Settle(core);
    for (const uint64_t id : {2, 3, 4}) AnswerHeartbeat(core, id, kNewLeader);
    core.Tick(100);
  }
  const Zxid write = core.Propose(MakeBytes("x")).value();
  Settle(core);
  core.Step(From(3, 1, kEnsemble, Ack{1, write}));
  Settle(core);  // Members 2 and 4 get the offer.
  core.RequestRead(7);
  Settle(core);

  MembershipChange removal;
  removal.change_id = 1;
  removal.expected_version = 1;
  removal.remove = {{2}};
  core.ChangeMembership(removal);
  for (const uint64_t id : {3, 4}) AnswerHeartbeat(core, id, kNewLeader, 2);
  ASSERT_TRUE(core.state().configuration().IsJoint());
  Settle(core);
  const Zxid joint = core.state().log().last();
  for (const uint64_t id : {3, 4})
    core.Step(From(id, 1, kEnsemble, Ack{1, joint}));
  ASSERT_EQ(core.state().configuration().Find(MemberId{2}), nullptr);
  const Output output = core.TakeOutput();
  ASSERT_EQ(output.reads.size(), 1u);
  EXPECT_EQ(output.reads.front().zxid, write);
}

}  // namespace
}  // namespace quorate::consensus
