// HurriedOperator: draws an operator's actions at random, on machines of its
// own, and judges the result by what users need:
//
// 1. An ensemble that has served keeps serving what it has acknowledged, unless
//    a person has replaced it, or it began while another one was running.
// 2. Two related ensembles that reach each other both raise the alert.
// 3. An ensemble with a majority of its disks serves again by itself, and every
//    voter's machine that has no other use votes again.
//
// The judge knows what really happened, and uses none of the members' rules.

#ifndef QUORATE_TESTS_SIMULATION_COMMON_HURRIED_OPERATOR_H_
#define QUORATE_TESTS_SIMULATION_COMMON_HURRIED_OPERATOR_H_

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "coord/base/seeded_random.h"
#include "coord/consensus/core.h"
#include "tests/simulation/common/operator_judge.h"
#include "tests/simulation/common/site.h"

namespace quorate::simulation {

template <typename Machines>
class HurriedOperator {
 public:
  HurriedOperator(Machines& machines, SeededRandom& random)
      : machines_(machines),
        random_(random),
        site_(machines, random),
        judge_(machines, site_) {}

  // Returns what has gone wrong, and the actions before it; empty if nothing
  // has.
  std::string Play() {
    Begin();
    for (int64_t left = random_.Between(4, 16);
         left > 0 && site_.wrong().empty(); --left) {
      const auto& [name, action] = kActions[random_.Below(std::size(kActions))];
      absl::StrAppend(&diary_, "; ", name);
      (this->*action)();
      for (const int index : All()) {
        if (site_.LeaderOf({index}) >= 0) machines_.Write(index);
      }
      site_.Run(random_.Between(1, Sometimes() ? 10 : 80) * 50 * kMillisecond);
    }
    Heal();
    SwitchOn();
    judge_.AwaitOutcomes();
    return site_.wrong().empty() ? "" : site_.wrong() + diary_;
  }

 private:
  using Indices = std::vector<int>;
  using Image = decltype(std::declval<Machines>().Save(0));
  static constexpr int kMachines = 7;

  bool Sometimes() { return random_.Below(2) == 0; }
  static Indices All() { return {0, 1, 2, 3, 4, 5, 6}; }
  int Pick(const Indices& some) {
    const int index = some[random_.Below(some.size())];
    absl::StrAppend(&diary_, " m", index + 1);
    return index;
  }
  // The machines that have ever been started.
  Indices Used() const {
    Indices used = All();
    used.resize(used_);
    return used;
  }
  const consensus::Core* CoreOf(int index) const {
    return machines_.CoreOf(index);
  }

  void Begin() {
    founders_ = site_.Found(Sometimes() ? 1 : 3);
    Indices members = founders_;
    site_.Grow(members, founders_.size() + 2 * random_.Below(2));
    used_ = static_cast<int>(members.size());
    for (int index = used_; index < kMachines; ++index)
      site_.Add(site_.JoinFlags(index, {0}));
    site_.MayStop(All());
    site_.StopOrderingFoundings();
    judge_.Watch();
    diary_ = absl::StrCat("; after ", founders_.size(), " founders and ", used_,
                          " voters");
  }

  void Reimage(int index) {
    machines_.Wipe(index, site_.flags(index));
    machines_.Start(index);
  }

  void Wipe() { Reimage(Pick(Used())); }

  // The playbook of the first day runs again.
  void Reprovision() {
    for (const int index : founders_) machines_.Crash(index);
    for (const int index : founders_) Reimage(index);
    Init();
  }

  void Init() {
    for (int step = 0; step < 50; ++step) {
      for (const int index : Used()) {
        if (CoreOf(index) != nullptr && CoreOf(index)->RoleName() == "founding")
          machines_.OrderFounding(index);
      }
      site_.Run(50 * kMillisecond);
    }
  }

  // Adds a machine to whatever answers at the first founder, and promotes it.
  void Join() {
    if (used_ == kMachines) return;
    const int index = used_++;
    if (Sometimes()) site_.SetFlags(index, site_.ListFlags(index, used_));
    machines_.Start(index);
    for (int step = 0; step < 70; ++step) {
      site_.Run(50 * kMillisecond);
      if (!site_.Serves(index) || CoreOf(index)->RoleName() != "learner")
        continue;
      for (const int leader : Used()) {
        if (site_.LeaderOf({leader}) < 0) continue;
        consensus::MembershipChange change;
        change.change_id = random_.Next() | 1;
        change.expected_version = CoreOf(leader)->configuration().version();
        change.promote = {CoreOf(index)->key().id};
        machines_.Change(leader, change);
      }
    }
  }

  void EditList() {
    const int index = Pick(Used());
    if (!site_.Serves(index)) return;
    machines_.Crash(index);
    site_.SetFlags(index,
                   site_.ListFlags(index, std::min(used_ + 1, kMachines)));
    machines_.Start(index);
  }

  void BackUp() {
    for (const int index : Used()) {
      if (site_.Serves(index))
        backups_.insert_or_assign(index, machines_.Save(index));
    }
  }

  // Both simulators restore by rescuing an old image.
  void Restore() {
    const int one = Pick(Used());
    const bool everywhere = random_.Below(3) == 0;
    Indices restored;
    for (const auto& [index, image] : backups_) {
      if (index != one && !everywhere) continue;
      machines_.Crash(index);
      machines_.Restore(index, image);
      if (!machines_.Rescue(index)) machines_.Wipe(index, site_.flags(index));
      restored.push_back(index);
    }
    StartSuccessors(restored);
  }

  void Rescue() {
    const int index = Pick(Used());
    if (CoreOf(index) == nullptr) return;
    machines_.Crash(index);
    machines_.Rescue(index);
    StartSuccessors({index});
  }

  // The commands ask the old members too, but these may have been cut off then.
  void StartSuccessors(const Indices& some) {
    site_.Run(3 * kSecond);
    site_.Start(some);
    judge_.ExpectSuccessorsToLookFirst(some, cut_off_);
  }

  void Partition() {
    Heal();
    const bool is_firewall = Sometimes();
    for (const int index : All()) {
      const bool is_new = index < std::ssize(founders_) || index >= used_;
      if (is_firewall ? is_new : Sometimes()) cut_off_.push_back(index);
    }
    for (const int index : cut_off_) absl::StrAppend(&diary_, " m", index + 1);
    machines_.Separate(cut_off_);
  }

  void Heal() {
    cut_off_.clear();
    machines_.HealNetwork();
  }

  // One machine, or a whole ensemble for a while.
  void SwitchOff() {
    const int one = Pick(Used());
    if (CoreOf(one) == nullptr || Sometimes()) return machines_.Crash(one);
    absl::StrAppend(&diary_, " and its ensemble");
    const EnsembleId ensemble = CoreOf(one)->hard_state().ensemble;
    for (const int index : Used()) {
      if (CoreOf(index) != nullptr &&
          CoreOf(index)->hard_state().ensemble == ensemble) {
        machines_.Crash(index);
      }
    }
    site_.Run(Sometimes() ? 12 * kSecond : 0);
  }

  void SwitchOn() {
    for (const int index : Used()) {
      if (CoreOf(index) == nullptr) machines_.Start(index);
    }
  }

  // The machine boots without its volume, or the volume is mounted after all.
  void LateDisk() {
    const bool returns = !unmounted_.empty() && random_.Below(4) != 0;
    const int index =
        Pick(returns ? Indices{unmounted_.begin()->first} : Used());
    if (!returns && !site_.Serves(index)) return;
    machines_.Crash(index);
    if (returns) {
      absl::StrAppend(&diary_, " returns");
      machines_.Restore(index, unmounted_.extract(index).mapped());
      machines_.Start(index);
    } else {
      unmounted_.insert_or_assign(index, machines_.Save(index));
      Reimage(index);
    }
  }

  static constexpr std::pair<const char*, void (HurriedOperator::*)()>
      kActions[] = {
          {"wipe", &HurriedOperator::Wipe},
          {"reprovision", &HurriedOperator::Reprovision},
          {"init", &HurriedOperator::Init},
          {"join", &HurriedOperator::Join},
          {"join", &HurriedOperator::Join},
          {"edit the list", &HurriedOperator::EditList},
          {"back up", &HurriedOperator::BackUp},
          {"restore", &HurriedOperator::Restore},
          {"rescue", &HurriedOperator::Rescue},
          {"partition", &HurriedOperator::Partition},
          {"partition", &HurriedOperator::Partition},
          {"heal", &HurriedOperator::Heal},
          {"switch off", &HurriedOperator::SwitchOff},
          {"switch on", &HurriedOperator::SwitchOn},
          {"late disk", &HurriedOperator::LateDisk},
          {"late disk", &HurriedOperator::LateDisk},
  };

  Machines& machines_;
  SeededRandom& random_;
  Site<Machines> site_;
  OperatorJudge<Machines> judge_;
  Indices founders_;
  int used_ = 0;
  Indices cut_off_;
  std::map<int, Image> backups_;
  std::map<int, Image> unmounted_;
  std::string diary_;
};

}  // namespace quorate::simulation

#endif  // QUORATE_TESTS_SIMULATION_COMMON_HURRIED_OPERATOR_H_
