#include "tests/simulation/member/crowd.h"

#include <cstdint>

#include "gtest/gtest.h"

namespace quorate::simulation {
namespace {

TEST(CrowdTest, NoClientsTroubleBecomesAnothers) {
  int closed = 0;
  for (uint64_t seed = 1; seed <= 20; ++seed) {
    SCOPED_TRACE(seed);
    const CrowdResult result = RunCrowd(seed, CrowdSabotage::kNone);
    for (const EnsembleViolation& violation : result.violations) {
      FAIL() << violation.check << ": " << violation.text;
    }
    EXPECT_GT(result.healthy_answers, 100);
    EXPECT_EQ(result.sessions_ended, 6);
    closed += result.stalled_clients_closed;
  }
  EXPECT_GT(closed, 0);
}

TEST(CrowdTest, BothChecksCanFail) {
  EXPECT_EQ(RunCrowd(1, CrowdSabotage::kHideProgress).violations.at(0).check,
            "isolation");
  EXPECT_EQ(RunCrowd(1, CrowdSabotage::kKeepDeadAlive).violations.at(0).check,
            "ends_on_time");
}

}  // namespace
}  // namespace quorate::simulation
