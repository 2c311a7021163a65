#include "tests/simulation/member/cut_off.h"

#include <cstdint>

#include "gtest/gtest.h"

namespace quorate::simulation {
namespace {

void ExpectNoOverlap(CutOff kind, Stall stall = Stall::kNone) {
  for (uint64_t seed = 1; seed <= 25; ++seed) {
    for (const EnsembleViolation& violation :
         RunCutOff(kind, DrawCutOffOptions(seed), stall)) {
      ADD_FAILURE() << "seed " << seed << ": " << violation.check << ": "
                    << violation.text;
    }
  }
}

TEST(CutOffTest, ClientsOfFollowersExpireFirst) {
  ExpectNoOverlap(CutOff::kFollowers);
}

TEST(CutOffTest, ClientsExpireFirstAfterAOneWayCut) {
  ExpectNoOverlap(CutOff::kFollowersUnheard);
  ExpectNoOverlap(CutOff::kFollowersDeaf);
}

// This is why --min-session-ms should be at least 800.
TEST(CutOffTest, VeryShortSessionsCanOverlap) {
  EnsembleOptions options = DrawCutOffOptions(1);
  options.member.replica.min_session_ms = 300;
  for (SimClientOptions& client : options.clients) client.session_ms = 300;
  const EnsembleViolations found = RunCutOff(CutOff::kFollowers, options);
  ASSERT_FALSE(found.empty());
  EXPECT_EQ(found.front().check, "clients_expire_first");
}

TEST(CutOffTest, ClientsOfTheOldLeaderExpireFirst) {
  ExpectNoOverlap(CutOff::kLeader);
  ExpectNoOverlap(CutOff::kLeaderAndFollower);
}

TEST(CutOffTest, ClientsExpireFirstIfTheirMemberStallsDuringTheCut) {
  ExpectNoOverlap(CutOff::kFollowers, Stall::kDuringCut);
  ExpectNoOverlap(CutOff::kLeaderAndFollower, Stall::kDuringCut);
}

TEST(CutOffTest, ClientsExpireFirstAfterElectionTimeoutsHaveGrown) {
  ExpectNoOverlap(CutOff::kLeader, Stall::kEarlier);
  ExpectNoOverlap(CutOff::kLeaderAndFollower, Stall::kEarlier);
}

}  // namespace
}  // namespace quorate::simulation
