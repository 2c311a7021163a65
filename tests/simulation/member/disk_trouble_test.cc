#include "tests/simulation/member/disk_trouble.h"

#include <cstdint>
#include <string>

#include "gtest/gtest.h"
#include "tests/support/rounds.h"

namespace quorate::simulation {
namespace {

void ExpectNoViolation(DiskTrouble trouble) {
  for (int seed = 1; seed <= Rounds(40); ++seed) {
    for (const EnsembleViolation& violation : RunDiskTrouble(
             trouble, static_cast<uint64_t>(seed), /*sabotage=*/false)) {
      ADD_FAILURE() << "seed " << seed << ": " << violation.check << ": "
                    << violation.text;
    }
  }
}

std::string CheckThatNoticesSabotage(DiskTrouble trouble) {
  // The sabotage does no harm in a few runs.
  for (uint64_t seed = 1; seed <= 20; ++seed) {
    const EnsembleViolations found = RunDiskTrouble(trouble, seed, true);
    if (!found.empty()) return found.front().check;
  }
  return "";
}

TEST(DiskTroubleTest, SessionsOutlastASharedStall) {
  ExpectNoViolation(DiskTrouble::kSharedStall);
}

TEST(DiskTroubleTest, ATransferOnSlowDisksEndsAtTheHeir) {
  ExpectNoViolation(DiskTrouble::kSlowTransfer);
}

TEST(DiskTroubleTest, ElectionsEndOnSlowDisks) {
  ExpectNoViolation(DiskTrouble::kSlowFailover);
}

TEST(DiskTroubleTest, TheLeaderDoesNotCountOnAHungDisk) {
  ExpectNoViolation(DiskTrouble::kHungVoter);
}

TEST(DiskTroubleTest, OthersTakeOverFromAHungLeader) {
  ExpectNoViolation(DiskTrouble::kHungLeader);
}

TEST(DiskTroubleTest, EveryCheckCanFail) {
  EXPECT_EQ(CheckThatNoticesSabotage(DiskTrouble::kSharedStall),
            "keeps_session");
  EXPECT_EQ(CheckThatNoticesSabotage(DiskTrouble::kSlowTransfer), "transfer");
  EXPECT_EQ(CheckThatNoticesSabotage(DiskTrouble::kHungVoter), "true_advice");
  EXPECT_EQ(CheckThatNoticesSabotage(DiskTrouble::kHungLeader),
            "writes_resume");
}

}  // namespace
}  // namespace quorate::simulation
