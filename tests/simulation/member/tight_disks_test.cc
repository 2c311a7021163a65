#include "tests/simulation/member/tight_disks.h"

#include <cstdint>
#include <string>

#include "gtest/gtest.h"
#include "tests/support/rounds.h"

namespace quorate::simulation {
namespace {

// The sabotage does no harm in many runs.
std::string CheckThatNotices(TightDisksSabotage sabotage) {
  for (uint64_t seed = 1; seed <= 200; ++seed) {
    const EnsembleViolations found = RunTightDisks(seed, sabotage).violations;
    if (!found.empty()) return found.front().check;
  }
  return "";
}

TEST(TightDisksTest, FullDisksGiveUpOnlyWhatIsNotNeeded) {
  int resumed_unaided = 0;
  for (int seed = 1; seed <= Rounds(60); ++seed) {
    const TightDisksResult result = RunTightDisks(static_cast<uint64_t>(seed));
    for (const EnsembleViolation& violation : result.violations) {
      ADD_FAILURE() << "seed " << seed << ": " << violation.check << ": "
                    << violation.text;
    }
    if (result.has_filled && !result.was_enlarged) ++resumed_unaided;
  }
  EXPECT_GT(resumed_unaided, 0);
}

TEST(TightDisksTest, EveryCheckCanFail) {
  EXPECT_EQ(CheckThatNotices(TightDisksSabotage::kSmallVolumes), "bounded_log");
  EXPECT_EQ(CheckThatNotices(TightDisksSabotage::kHiddenBackups),
            "keeps_files");
  EXPECT_EQ(CheckThatNotices(TightDisksSabotage::kEndlessBackups),
            "gives_up_files");
  EXPECT_EQ(CheckThatNotices(TightDisksSabotage::kNoMoreRoom), "writes_resume");
}

}  // namespace
}  // namespace quorate::simulation
