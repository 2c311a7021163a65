#include "coord/consensus/life_cycle/lost_disk.h"

#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "coord/consensus/core.h"
#include "coord/consensus/life_cycle/readiness.h"
#include "coord/consensus/testing/test_core.h"
#include "coord/consensus/testing/test_facts.h"
#include "gmock/gmock.h"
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

// Member 3 has an empty disk, and its --join names member 9.
class JoinerTest : public testing::Test {
 protected:
  static Options WithSeed() {
    Options options = OptionsOf(3);
    options.manifest.reset();
    options.seeds = {AddressOf(9)};
    return options;
  }

  // Returns the addresses that it asks while member 1 keeps calling it.
  std::set<std::string> AskedWhileCalled() {
    std::set<std::string> asked;
    for (int i = 0; i < 200; ++i) {
      core_.Step(From(1, 3, kEnsemble, Heartbeat{.epoch = 5, .commit = {}}));
      core_.Tick(100);
      for (const Envelope& sent : Settle(core_)) {
        if (std::holds_alternative<JoinRequest>(sent.message))
          asked.insert(sent.to_address);
      }
    }
    return asked;
  }

  Core core_{WithSeed(), EmptyDisk(3), 1};
};

TEST_F(JoinerTest, NamesACallerThatItsFlagsDoNotLeadToInsteadOfJoiningIt) {
  EXPECT_EQ(AskedWhileCalled(), std::set{AddressOf(9)});
  EXPECT_THAT(WaitsFor(core_.state()),
              testing::AllOf(testing::HasSubstr(ToString(kEnsemble)),
                             testing::HasSubstr("--join " + AddressOf(1))));
}

TEST_F(JoinerTest, AsksACallerOfTheEnsembleThatItsSeedHasAnsweredFor) {
  JoinReply ask_again;
  ask_again.incarnation = core_.state().hard_state().incarnation;
  core_.Step(From(9, 3, kEnsemble, ask_again));
  EXPECT_TRUE(AskedWhileCalled().contains(AddressOf(1)));
  EXPECT_EQ(WaitsFor(core_.state()), "waiting to be admitted");
}

}  // namespace
}  // namespace quorate::consensus
