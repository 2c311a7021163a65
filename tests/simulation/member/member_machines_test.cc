#include "tests/simulation/member/member_machines.h"

#include <string>

#include "gtest/gtest.h"
#include "tests/simulation/common/planted_loss.h"
#include "tests/simulation/member/ensemble_options.h"

namespace quorate::simulation {
namespace {

std::string Verdict(bool loses_writes) {
  Ensemble ensemble(DrawEnsembleOptions(1));
  MemberMachines machines(ensemble);
  return JudgePowerCut(machines, ensemble.world().random, loses_writes);
}

TEST(MemberMachinesTest, TheJudgeFindsAPlantedLoss) {
  EXPECT_EQ(Verdict(/*loses_writes=*/false), "");
  EXPECT_TRUE(
      Verdict(/*loses_writes=*/true).starts_with("the acknowledged write"));
}

}  // namespace
}  // namespace quorate::simulation
