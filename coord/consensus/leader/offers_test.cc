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
  EXPECT_EQ(core.commit(), kNewLeader);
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

}  // namespace
}  // namespace quorate::consensus
