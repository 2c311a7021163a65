// RollingRobot: replaces the machines of a healthy ensemble one by one, as
// ZooKeeper's operators do. It goes on whenever `ruok` or `srvr` passes, and
// knows nothing else about the members.

#ifndef QUORATE_TESTS_SIMULATION_COMMON_ROLLING_ROBOT_H_
#define QUORATE_TESTS_SIMULATION_COMMON_ROLLING_ROBOT_H_

#include <cstdint>
#include <utility>
#include <vector>

#include "coord/base/seeded_random.h"
#include "coord/consensus/life_cycle/readiness.h"
#include "coord/consensus/state/core_state.h"
#include "tests/simulation/common/site.h"

namespace quorate::simulation {

template <typename Machines>
class RollingRobot {
 public:
  using Indices = std::vector<int>;

  RollingRobot(Machines& machines, Site<Machines>& site, SeededRandom& random,
               Indices voters)
      : machines_(machines),
        site_(site),
        random_(random),
        list_(std::move(voters)) {}

  void ReimageEach() {
    for (const int index : list_) {
      machines_.Wipe(index, site_.flags(index));
      machines_.Start(index);
      if (!Await(&RollingRobot::PassesRuok, index)) return;
    }
  }

  // Puts `spare` in the place of the oldest machine in the list, and restarts
  // the others with that list. Returns false if a check holds the robot back.
  bool ReplaceOldestBy(int spare) {
    const MemberId oldest = machines_.CoreOf(list_.front())->key().id;
    machines_.Crash(list_.front());
    list_.erase(list_.begin());
    list_.push_back(spare);
    Restart(spare);
    for (const int index : list_) {
      if (index == spare) continue;
      Restart(index);
      if (!Await(&RollingRobot::PassesSrvr, index)) return false;
    }
    if (Await(&RollingRobot::PassesSrvr, spare)) return true;
    if (random_.Below(2) == 0) return false;
    // A person runs the command that the machine names.
    const uint64_t change_id = random_.Next() | 1;
    for (int step = 0; step < kSteps && !PassesSrvr(spare); ++step) {
      site_.OfferChange(list_, {.change_id = change_id,
                                .promote = {machines_.CoreOf(spare)->key().id},
                                .remove = {oldest}});
      site_.Run(kStep);
    }
    return PassesSrvr(spare);
  }

 private:
  static constexpr Micros kStep = 50 * kMillisecond;
  static constexpr int kSteps = 160;

  // The others have a quorum, unless the robot itself has ended it.
  bool PassesRuok(int index) const {
    return !consensus::WithholdsRuok(*machines_.CoreOf(index));
  }
  bool PassesSrvr(int index) const {
    return site_.Serves(index) &&
           !consensus::AwaitsVote(*machines_.CoreOf(index));
  }

  bool Await(bool (RollingRobot::*passes)(int) const, int index) {
    for (int step = 0; step < kSteps && !(this->*passes)(index); ++step)
      site_.Run(kStep);
    return (this->*passes)(index);
  }

  void Restart(int index) {
    machines_.Crash(index);
    site_.SetFlags(index, site_.ListFlags(index, list_));
    machines_.Start(index);
  }

  Machines& machines_;
  Site<Machines>& site_;
  SeededRandom& random_;
  Indices list_;
};

}  // namespace quorate::simulation

#endif  // QUORATE_TESTS_SIMULATION_COMMON_ROLLING_ROBOT_H_
