// RollingRobot: replaces the machines of a healthy ensemble one by one, as
// ZooKeeper's operators do. It goes on whenever `ruok` or `srvr` passes, and
// knows nothing else about the members.

#ifndef QUORATE_TESTS_SIMULATION_COMMON_ROLLING_ROBOT_H_
#define QUORATE_TESTS_SIMULATION_COMMON_ROLLING_ROBOT_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "coord/base/seeded_random.h"
#include "coord/consensus/life_cycle/readiness.h"
#include "coord/consensus/state/core_state.h"
#include "coord/server/ordered_start.h"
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

  // Sometimes a neighbour reboots while a machine heals.
  void ReimageEach() {
    for (size_t i = 0; i < list_.size(); ++i) {
      const int index = list_[i];
      Reimage(index);
      if (random_.Below(2) == 0 && Await(&RollingRobot::IsAdmitted, index)) {
        const int neighbour = list_[(i + list_.size() - 1) % list_.size()];
        machines_.Crash(neighbour);
        const bool passes = Await(&RollingRobot::PassesRuok, index);
        machines_.Start(neighbour);
        if (passes) continue;
      }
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

  void Reimage(int index) {
    machines_.Wipe(index, site_.flags(index));
    machines_.Start(index);
    const consensus::Options& options = machines_.CoreOf(index)->options();
    start_.emplace(options.election_ms, options.listen_ms,
                   site_.now() / kMillisecond);
  }

  // Does for the reimaged machine what coordd's QuorumWatch does.
  void Survey(int index) {
    server::OrderedStart::Survey survey = {
        .has_quorum = site_.LeaderOf(list_) >= 0, .all_listed_answer = true};
    for (const int other : list_) {
      const consensus::CoreState* core = machines_.CoreOf(other);
      survey.all_listed_answer &= core != nullptr;
      survey.has_member |= other != index && core != nullptr &&
                           !core->hard_state().ensemble.IsNone();
    }
    machines_.ReportOthersLackQuorum(
        index, start_->MayBeWaiting(survey, site_.now() / kMillisecond));
  }

  bool IsAdmitted(int index) const { return site_.Serves(index); }
  bool PassesRuok(int index) const {
    return !consensus::WithholdsRuok(*machines_.CoreOf(index));
  }
  bool PassesSrvr(int index) const {
    return site_.Serves(index) &&
           !consensus::AwaitsVote(*machines_.CoreOf(index));
  }

  bool Await(bool (RollingRobot::*passes)(int) const, int index) {
    for (int step = 0; step < kSteps && !(this->*passes)(index); ++step) {
      if (start_) Survey(index);
      site_.Run(kStep);
    }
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
  std::optional<server::OrderedStart> start_;  // of the last reimaged machine
};

}  // namespace quorate::simulation

#endif  // QUORATE_TESTS_SIMULATION_COMMON_ROLLING_ROBOT_H_
