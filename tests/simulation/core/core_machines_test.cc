#include "tests/simulation/core/core_machines.h"

#include <string>

#include "gtest/gtest.h"
#include "tests/simulation/common/planted_loss.h"
#include "tests/simulation/core/swarm_options.h"

namespace quorate::simulation {
namespace {

std::string Verdict(bool loses_writes) {
  Cluster cluster(DrawSwarmOptions(1).cluster);
  CoreMachines machines(cluster);
  return JudgePowerCut(machines, cluster.random(), loses_writes);
}

TEST(CoreMachinesTest, TheJudgeFindsAPlantedLoss) {
  EXPECT_EQ(Verdict(/*loses_writes=*/false), "");
  EXPECT_TRUE(
      Verdict(/*loses_writes=*/true).starts_with("the acknowledged write"));
}

}  // namespace
}  // namespace quorate::simulation
