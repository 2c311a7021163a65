// HurriedOperator: draws an operator's actions at random, on machines of its
// own, while clients write. operator_judge.h checks the outcomes.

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
#include "coord/consensus/state/core_state.h"
#include "tests/simulation/common/operator_judge.h"
#include "tests/simulation/common/rolling_robot.h"
#include "tests/simulation/common/site.h"
#include "tests/simulation/common/site_history.h"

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
    // Later on, the ensemble is seldom healthy enough for the robot.
    if (random_.Below(8) == 0) Roll();
    for (int64_t left = random_.Between(4, 16);
         left > 0 && site_.wrong().empty(); --left) {
      const auto& [name, action] = kActions[random_.Below(std::size(kActions))];
      absl::StrAppend(&diary_, "; ", name);
      (this->*action)();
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
  struct Backup {
    EnsembleId ensemble;
    decltype(std::declval<Machines>().BackUp(0)) content;
  };
  static constexpr int kMachines = 7;

  bool Sometimes() { return random_.Below(2) == 0; }
  static Indices All() { return Site<Machines>::First(kMachines); }
  int Pick(const Indices& some) {
    const int index = some[random_.Below(some.size())];
    absl::StrAppend(&diary_, " m", index + 1);
    return index;
  }
  // The machines that have ever been started.
  Indices Used() const { return Site<Machines>::First(used_); }
  const consensus::CoreState* CoreOf(int index) const {
    return machines_.CoreOf(index);
  }
  EnsembleId EnsembleAt(int index) const {
    return CoreOf(index) == nullptr ? EnsembleId()
                                    : CoreOf(index)->hard_state().ensemble;
  }
  // The machines that run in this ensemble, also those that have stopped.
  Indices MembersOf(EnsembleId ensemble) const {
    Indices members = Used();
    std::erase_if(members, [&](int index) {
      return ensemble.IsNone() || EnsembleAt(index) != ensemble;
    });
    return members;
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
    BackUp();
    diary_ = absl::StrCat("; after ", founders_.size(), " founders and ", used_,
                          " voters");
  }

  void Reimage(int index) {
    judge_.history().machine(index).was_given_data = false;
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
    if (Sometimes()) site_.SetFlags(index, site_.ListFlags(index, Used()));
    machines_.Start(index);
    for (int step = 0; step < 70; ++step) {
      site_.Run(50 * kMillisecond);
      if (!site_.Serves(index) || CoreOf(index)->RoleName() != "learner")
        continue;
      site_.OfferChange(MembersOf(EnsembleAt(index)),
                        {.change_id = random_.Next() | 1,
                         .promote = {CoreOf(index)->key().id}});
    }
  }

  void Remove() {
    const int index = Pick(Used());
    if (!site_.Serves(index)) return;
    judge_.history().machine(index).was_removed = true;
    site_.OfferChange(
        MembersOf(EnsembleAt(index)),
        {.change_id = random_.Next() | 1, .remove = {CoreOf(index)->key().id}});
  }

  void EditList() {
    const int index = Pick(Used());
    if (!site_.Serves(index)) return;
    machines_.Crash(index);
    const Indices longer =
        Site<Machines>::First(std::min(used_ + 1, kMachines));
    site_.SetFlags(index, site_.ListFlags(index, longer));
    machines_.Start(index);
  }

  // Returns the machines of the only ensemble if it has at least three voters,
  // all of which serve, and no other member. Otherwise returns nothing.
  Indices HealthyVoters() {
    site_.Run(2 * kSecond);
    const int leader = site_.LeaderOf(Used());
    if (leader < 0 || judge_.history().IsPartitioned()) return {};
    const consensus::Configuration& members = CoreOf(leader)->configuration();
    Indices voters;
    for (const int index : Used()) {
      if (EnsembleAt(index).IsNone()) continue;
      if (EnsembleAt(index) != EnsembleAt(leader) || !site_.Serves(index) ||
          !members.IsVoter(CoreOf(index)->key())) {
        return {};
      }
      voters.push_back(index);
    }
    const bool is_whole = voters.size() == members.members().size() &&
                          voters.size() >= 3 && !members.IsJoint();
    return is_whole ? voters : Indices();
  }

  void Roll() {
    const Indices voters = HealthyVoters();
    if (voters.empty()) return;
    const EnsembleId ensemble = EnsembleAt(voters.front());
    RollingRobot robot(machines_, site_, random_, voters);
    if (used_ + 2 > kMachines || random_.Below(3) == 0) {
      absl::StrAppend(&diary_, " by reimaging");
      robot.ReimageEach();
    } else {
      absl::StrAppend(&diary_, " by the list");
      for (const int index : {voters[0], voters[1]})
        judge_.history().machine(index).was_removed = true;
      if (robot.ReplaceOldestBy(used_++)) robot.ReplaceOldestBy(used_++);
    }
    judge_.ExpectService(ensemble);
  }

  // The address goes to a founder of another ensemble.
  void ReuseForStaging() {
    const int index = Pick(Used());
    machines_.Crash(index);
    Flags flags = site_.ListFlags(index, {index});
    flags.manifest->founders.push_back({{100}, kStagingAddress});
    site_.SetFlags(index, flags);
    Reimage(index);
  }

  // If the member refuses to start, the operator repairs its disk.
  void Damage() {
    const int index = Pick(Used());
    if (!site_.Serves(index)) return;
    machines_.Crash(index);
    const Image intact = machines_.Save(index);
    machines_.Damage(index);
    site_.Run(3 * kSecond);
    if (!machines_.TryStart(index)) machines_.Restore(index, intact);
  }

  void BackUp() {
    for (const int index : Used()) {
      if (!site_.Serves(index) ||
          CoreOf(index)->configuration().ensemble() != EnsembleAt(index)) {
        continue;
      }
      backups_.insert_or_assign(
          index, Backup{EnsembleAt(index), machines_.BackUp(index)});
    }
  }

  // Leaves the machine down.
  void RestoreOn(int index, bool is_drill) {
    machines_.Wipe(index, site_.flags(index));
    if (!backups_.contains(index)) return;
    const Backup& backup = backups_.at(index);
    const EnsembleId id =
        machines_.RestoreBackup(index, backup.content, is_drill);
    judge_.history().machine(index).was_given_data = !id.IsNone();
    if (!id.IsNone()) judge_.history().NoteCopy(id, backup.ensemble, is_drill);
  }

  void Restore() {
    const Indices some = random_.Below(3) == 0 ? Used() : Indices{Pick(Used())};
    for (const int index : some) RestoreOn(index, /*is_drill=*/false);
    StartSuccessors(some);
  }

  // One machine has lost its disk, and gets the backup before all start.
  void PowerCut() {
    site_.Crash(Used());
    RestoreOn(Pick(Used()), /*is_drill=*/false);
    site_.Run(random_.Between(1, 6) * kSecond);
    site_.Start(Used());
    site_.Run(4 * kSecond);
  }

  // The drill has an address of production, which then reimages a machine.
  void Drill() {
    const int index = Pick(Used());
    if (Sometimes()) {
      RestoreOn(index, /*is_drill=*/true);
    } else {
      RescueOn(index, /*is_drill=*/true);
    }
    // A drill that its parent calls gives way, unless it has served.
    const bool was_whole = !judge_.history().IsPartitioned();
    if (was_whole) CutOff({index});
    machines_.Start(index);
    site_.Run(3 * kSecond);
    if (was_whole) Heal();
    site_.Run(kSecond);
    if (Sometimes()) Wipe();
  }

  // Leaves the machine down.
  void RescueOn(int index, bool is_drill) {
    if (CoreOf(index) == nullptr) machines_.Start(index);
    const EnsembleId parent = EnsembleAt(index);
    machines_.Crash(index);
    const EnsembleId id = machines_.Rescue(index, is_drill);
    if (!id.IsNone()) judge_.history().NoteCopy(id, parent, is_drill);
  }

  void Rescue() {
    const int index = Pick(Used());
    RescueOn(index, /*is_drill=*/false);
    StartSuccessors({index});
  }

  // The commands ask the old members too, but these may have been cut off then.
  void StartSuccessors(const Indices& some) {
    site_.Run(3 * kSecond);
    site_.Start(some);
    judge_.ExpectSuccessorsToLookFirst(some);
  }

  void Retire() {
    const EnsembleId ensemble = EnsembleAt(Pick(Used()));
    judge_.history().of(ensemble).is_retired = true;
    for (const int index : MembersOf(ensemble)) machines_.Retire(index);
    site_.Run(kSecond);
  }

  void Resume() {
    const bool rejoins = Sometimes();
    if (rejoins) absl::StrAppend(&diary_, " to rejoin");
    for (const int index : Used()) {
      if (CoreOf(index) == nullptr || !CoreOf(index)->IsStoppedInConflict())
        continue;
      if (!rejoins) judge_.history().of(EnsembleAt(index)).is_retired = false;
      machines_.Restart(index, rejoins ? start::OperatorOrder::kRejoin
                                       : start::OperatorOrder::kResume);
    }
  }

  void CutOff(const Indices& some) {
    judge_.history().NoteCutOff(some);
    machines_.Separate(some);
  }

  void Partition() {
    Heal();
    const bool is_firewall = Sometimes();
    Indices some;
    for (const int index : All()) {
      const bool is_new = index < std::ssize(founders_) || index >= used_;
      if (is_firewall ? is_new : Sometimes()) some.push_back(index);
    }
    for (const int index : some) absl::StrAppend(&diary_, " m", index + 1);
    CutOff(some);
  }

  void Heal() {
    judge_.history().NoteCutOff({});
    machines_.HealNetwork();
  }

  // One machine, or a whole ensemble for a while.
  void SwitchOff() {
    const int one = Pick(Used());
    if (CoreOf(one) == nullptr || Sometimes()) return machines_.Crash(one);
    absl::StrAppend(&diary_, " and its ensemble");
    site_.Crash(MembersOf(EnsembleAt(one)));
    site_.Run(Sometimes() ? 12 * kSecond : 0);
  }

  void SwitchOn() {
    for (const int index : Used()) {
      if (CoreOf(index) == nullptr) machines_.Start(index);
    }
  }

  // The machine boots without its volume, or the volume is mounted after all,
  // with the flags that it had.
  void LateDisk() {
    const bool returns = !unmounted_.empty() && random_.Below(4) != 0;
    const int index =
        Pick(returns ? Indices{unmounted_.begin()->first} : Used());
    if (!returns && !site_.Serves(index)) return;
    machines_.Crash(index);
    if (returns) {
      absl::StrAppend(&diary_, " returns");
      const auto [image, flags] = unmounted_.extract(index).mapped();
      machines_.Restore(index, image);
      judge_.history().machine(index).was_given_data = true;
      site_.SetFlags(index, flags);
      machines_.Start(index);
    } else {
      unmounted_.insert_or_assign(
          index, std::pair(machines_.Save(index), site_.flags(index)));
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
          {"roll", &HurriedOperator::Roll},
          {"remove", &HurriedOperator::Remove},
          {"reuse for staging", &HurriedOperator::ReuseForStaging},
          {"damage", &HurriedOperator::Damage},
          {"power cut", &HurriedOperator::PowerCut},
          {"drill", &HurriedOperator::Drill},
          {"retire", &HurriedOperator::Retire},
          {"resume", &HurriedOperator::Resume},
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
  std::map<int, Backup> backups_;
  std::map<int, std::pair<Image, Flags>> unmounted_;
  std::string diary_;
};

}  // namespace quorate::simulation

#endif  // QUORATE_TESTS_SIMULATION_COMMON_HURRIED_OPERATOR_H_
