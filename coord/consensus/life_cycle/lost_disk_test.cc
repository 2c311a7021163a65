#include "coord/consensus/life_cycle/lost_disk.h"

#include <optional>
#include <variant>
#include <vector>

#include "coord/consensus/core.h"
#include "coord/consensus/testing/test_core.h"
#include "coord/consensus/testing/test_facts.h"
#include "gtest/gtest.h"

namespace quorate::consensus {
namespace {

TEST(LostDiskTest, ALearnerIsSilentOnlySinceItsAdmission) {
  Configuration::Parts parts = Founders(4).parts();
  parts.members.back().voter = false;
  parts.limits.max_learners = 1;
  AdmissionFacts facts = Healthy(Configuration::FromParts(parts).value());
  Silence(facts, 3, kTestNowMs);
  FactsOf(facts, 4).last_heard_ms = std::nullopt;
  MembershipChange change;

  FactsOf(facts, 4).heard_since_ms = kTestNowMs - 50;
  MakeRoomForHealing(facts, change);
  EXPECT_TRUE(change.remove.empty());

  FactsOf(facts, 4).heard_since_ms = 0;
  MakeRoomForHealing(facts, change);
  EXPECT_EQ(change.remove, std::vector{MemberId{4}});
}

// All members that the disk knows may have been replaced meanwhile.
TEST(LostDiskTest, AReturnedDiskAsksTheLeaderThatCallsItsAddress) {
  Core core(OptionsOf(1), MemberDisk(1, 3), 1);
  Envelope call = From(9, 1, kEnsemble, Heartbeat{.epoch = 5, .commit = {}});
  call.to = {10'000'001};
  core.Step(call);
  const std::vector<Envelope> sent = Settle(core);
  ASSERT_EQ(sent.size(), 1u);
  EXPECT_EQ(sent.front().to_address, AddressOf(9));
  EXPECT_TRUE(std::holds_alternative<JoinRequest>(sent.front().message));
}

}  // namespace
}  // namespace quorate::consensus
