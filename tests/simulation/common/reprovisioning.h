// Reprovisioning: the last phase of a seed in both simulators.
//
// Any set of machines, even a majority, is wiped and started with its first
// flags, perhaps behind a partition. Once the network has healed, and if the
// first ensemble has a leader, no second one may serve at an address that it
// still calls, and the wiped machines must have returned to it as learners.
//
// It is a template because the simulators link different builds of the core.

#ifndef QUORATE_TESTS_SIMULATION_COMMON_REPROVISIONING_H_
#define QUORATE_TESTS_SIMULATION_COMMON_REPROVISIONING_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "coord/base/ids.h"
#include "coord/base/seeded_random.h"
#include "tests/simulation/common/event_queue.h"

namespace quorate::simulation {

// Machines has: size(), founders(), CoreOf(i) (null while it is down), Wipe(i),
// Separate(indices), HealNetwork(), OrderFounding(), Count(outcome), and
// RunFor(time), during which it gives new ids as coordd does.
template <typename Machines>
class Reprovisioning {
 public:
  Reprovisioning(Machines& machines, SeededRandom& random, EnsembleId ensemble)
      : machines_(machines), random_(random), ensemble_(ensemble) {}

  // Returns what has gone wrong; empty if nothing has.
  std::string Run() {
    const bool all_founders = random_.Below(2) == 0;
    for (int i = 0; i < machines_.size(); ++i) {
      const bool is_founder = i < machines_.founders();
      if (((all_founders && is_founder) || random_.Below(4) == 0) &&
          machines_.Wipe(i)) {
        wiped_.push_back(i);
      }
    }
    if (random_.Below(2) == 0) machines_.Separate(wiped_);
    const bool orders = random_.Below(2) == 0;
    for (int64_t left = random_.Between(5, 40); left > 0; --left) {
      if (orders) machines_.OrderFounding();
      machines_.RunFor(kStep);
    }
    machines_.HealNetwork();
    std::string wrong;
    int calm_steps = 0;
    for (int step = 0; step < kMaxSteps && calm_steps < kCalmSteps; ++step) {
      machines_.RunFor(kStep);
      wrong = WhatIsWrong();
      calm_steps = wrong.empty() ? calm_steps + 1 : 0;
    }
    CountOutcomes();
    return wrong;
  }

 private:
  static constexpr Micros kStep = 100 * kMillisecond;
  static constexpr int kMaxSteps = 600;
  static constexpr int kCalmSteps = 25;

  std::string WhatIsWrong() const {
    for (int i = 0; i < machines_.size(); ++i) {
      const auto* caller = machines_.CoreOf(i);
      if (caller == nullptr || caller->hard_state().ensemble != ensemble_ ||
          !caller->IsLeader()) {
        continue;
      }
      for (const int index : wiped_) {
        const auto* core = machines_.CoreOf(index);
        if (core == nullptr || core->IsStopped()) continue;
        std::string wrong = Judge(*caller, *core);
        if (!wrong.empty()) return wrong;
      }
    }
    return "";
  }

  template <typename Core>
  std::string Judge(const Core& caller, const Core& wiped) const {
    const auto& configuration = caller.configuration();
    const std::string& address = wiped.options().address;
    const auto* holder = configuration.FindAddress(address);
    const EnsembleId own = wiped.hard_state().ensemble;
    if (holder == nullptr || holder->IsLearner() || own == ensemble_) return "";
    if (!own.IsNone()) {
      if (wiped.leader().IsNone()) return "";
      return absl::StrCat("a second ensemble still runs at ", address,
                          ", the address of voter ", ToString(holder->id));
    }
    // First flags may name another member than the one that was here last, or
    // only seeds that are gone.
    const bool is_same_id = holder->id == wiped.key().id;
    if (configuration.IsJoint() ||
        configuration.LearnerCount() >= configuration.limits().max_learners ||
        holder->FirstId() != wiped.profile().first_id ||
        wiped.RoleName() != (is_same_id ? "founding" : "joining")) {
      return "";
    }
    return absl::StrCat("the machine of voter ", ToString(holder->id),
                        " has not returned as a learner: ", wiped.WaitsFor());
  }

  void CountOutcomes() {
    for (const int index : wiped_) {
      const auto* core = machines_.CoreOf(index);
      if (core == nullptr) continue;
      const EnsembleId own = core->hard_state().ensemble;
      machines_.Count(own.IsNone()        ? "wiped and waiting"
                      : own == ensemble_  ? "wiped and returned"
                      : core->IsStopped() ? "wiped and gave way"
                                          : "wiped and serving apart");
    }
  }

  Machines& machines_;
  SeededRandom& random_;
  const EnsembleId ensemble_;
  std::vector<int> wiped_;
};

}  // namespace quorate::simulation

#endif  // QUORATE_TESTS_SIMULATION_COMMON_REPROVISIONING_H_
