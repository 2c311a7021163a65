// Shows that operator_judge.h can fail: all disks return from earlier images,
// without the judge's knowledge.

#ifndef QUORATE_TESTS_SIMULATION_COMMON_PLANTED_LOSS_H_
#define QUORATE_TESTS_SIMULATION_COMMON_PLANTED_LOSS_H_

#include <string>
#include <vector>

#include "coord/base/seeded_random.h"
#include "tests/simulation/common/operator_judge.h"
#include "tests/simulation/common/site.h"

namespace quorate::simulation {

// Returns the judge's verdict. The ensemble goes on long enough to commit more
// than it has lost.
template <typename Machines>
std::string JudgePowerCut(Machines& machines, SeededRandom& random,
                          bool loses_writes) {
  Site<Machines> site(machines, random);
  OperatorJudge<Machines> judge(machines, site);
  const std::vector<int> all = site.Found(3);
  judge.Watch();
  site.Crash(all);
  const std::vector images = {machines.Save(0), machines.Save(1),
                              machines.Save(2)};
  site.Start(all);
  site.Run(5 * kSecond);
  site.Crash(all);
  for (const int index : all) {
    if (loses_writes) machines.Restore(index, images[index]);
  }
  site.Run(kSecond);
  site.Start(all);
  site.Run(20 * kSecond);
  judge.AwaitOutcomes();
  return site.wrong();
}

}  // namespace quorate::simulation

#endif  // QUORATE_TESTS_SIMULATION_COMMON_PLANTED_LOSS_H_
