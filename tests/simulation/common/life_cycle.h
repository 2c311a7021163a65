// LifeCycle: one story of disks that return from the past, on machines of its
// own. Both simulators play one for each seed, beside hurried_operator.h. The
// stories show what that operator is not asked for:
//
// 1. An ensemble does stop if a successor, or the proof of its age, reaches it.
// 2. No member gives up what it has committed, or serves beside another
// history.
//    Both sides raise an alert.
// 3. Removed members and clones change nothing.
// 4. A member keeps its data while the others have no quorum without it.

#ifndef QUORATE_TESTS_SIMULATION_COMMON_LIFE_CYCLE_H_
#define QUORATE_TESTS_SIMULATION_COMMON_LIFE_CYCLE_H_

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "coord/base/seeded_random.h"
#include "coord/consensus/life_cycle/conflict_handler.h"
#include "coord/consensus/state/core_state.h"
#include "tests/simulation/common/client_writes.h"
#include "tests/simulation/common/site.h"

namespace quorate::simulation {

template <typename Machines>
class LifeCycle {
 public:
  LifeCycle(Machines& machines, SeededRandom& random)
      : machines_(machines), random_(random), site_(machines, random) {}

  // Returns what has gone wrong; empty if nothing has.
  std::string Play(uint64_t seed) {
    const auto& [name, story] = kStories[seed % std::size(kStories)];
    (this->*story)();
    return site_.wrong().empty() ? "" : absl::StrCat(name, ": ", site_.wrong());
  }
  static const char* NameOf(uint64_t seed) {
    return kStories[seed % std::size(kStories)].first;
  }

 private:
  using Indices = std::vector<int>;
  // Long enough for all that a wrong rule would do.
  static constexpr Micros kWatch = 6 * kSecond;
  // The commit point is stored, and late messages have arrived.
  static constexpr Micros kSettle = 2 * kSecond;

  bool Sometimes() { return random_.Below(2) == 0; }

  void AwaitStopped(const Indices& some) {
    site_.Await("the losing side has stopped", [&] {
      return std::ranges::all_of(
          some, [&](int index) { return site_.IsStopped(index); });
    });
  }

  // The ensemble outgrows its founders, which are wiped behind a partition and
  // found it again. Returns the other members.
  Indices FoundTwice(Indices& founders) {
    founders = site_.Found(static_cast<int>(random_.Between(1, 3)));
    Indices members = founders;
    site_.Grow(members, founders.size() == 1 ? 3 : 5);
    // Then the first ensemble calls only one member of the second.
    if (founders.size() == 3) {
      site_.Remove(members, 1);
      site_.Remove(members, 2);
    }
    site_.Write(members);
    std::erase_if(members,
                  [&](int index) { return index < std::ssize(founders); });
    machines_.Separate(founders);
    for (const int index : founders) machines_.Wipe(index, site_.flags(index));
    site_.Run(kSettle);
    site_.Start(founders);
    site_.AwaitLeader(founders);
    return members;
  }

  void SecondFounding() {
    Indices second;
    const Indices first = FoundTwice(second);
    site_.Await("all founders have joined", [&] {
      return std::ranges::all_of(
          second, [&](int index) { return site_.Serves(index); });
    });
    site_.MayStop(second);
    machines_.HealNetwork();
    AwaitStopped(second);
    site_.Write(first);
  }

  // A retired ensemble, or one voter of it, boots beside the new one.
  void Leftover() {
    Indices fresh;
    const Indices retired = FoundTwice(fresh);
    site_.Crash(retired);
    site_.Run(kSettle);
    machines_.HealNetwork();
    site_.Start(Sometimes() ? retired : Indices{retired.front()});
    site_.Run(kWatch);
    site_.Write(fresh);
  }

  // A machine is given to another ensemble while the first one still lists it.
  void ReusedAddress() {
    Indices staging = site_.Found(3);
    site_.Grow(staging, 4);
    Flags flags = site_.flags(0);
    flags.manifest->founders.resize(1);
    std::erase(staging, 0);
    machines_.Separate({0});
    machines_.Wipe(0, flags);
    site_.Run(kSettle);
    site_.Start({0});
    site_.AwaitLeader({0});
    machines_.HealNetwork();
    site_.Run(kWatch);
    site_.Write({0});
    site_.Write(staging);
  }

  // The machines that were given up return after one rescue, or after two.
  void ParentReturns() {
    Indices parent = site_.Found(Sometimes() ? 3 : 5);
    site_.Write(parent);
    site_.Run(kSettle);
    site_.Crash(parent);
    site_.Run(kSettle);
    const int survivor = parent[random_.Below(parent.size())];
    std::erase(parent, survivor);
    for (int64_t left = random_.Between(1, 2);
         left > 0 && site_.wrong().empty(); --left) {
      site_.Crash({survivor});
      machines_.Rescue(survivor, /*is_drill=*/false);
      site_.Start({survivor});
      site_.Write({survivor});
    }
    site_.Run(kSettle);
    if (Sometimes()) machines_.Separate({survivor});
    site_.MayStop(parent);
    site_.Start(parent);
    site_.Run(kSettle);
    machines_.HealNetwork();
    AwaitStopped(parent);
    site_.Write({survivor});
  }

  // A rescue turns out to be needless, and is switched off. Its machine boots
  // again later, and then the parent restarts.
  void NeedlessRescueReturns() {
    const Indices parent = {0, 1};
    site_.Write(site_.Found(3));
    site_.Crash({0, 1, 2});
    site_.Run(kSettle);
    machines_.Rescue(2, /*is_drill=*/false);
    site_.Start({2});
    site_.Write({2});
    site_.Crash({2});
    site_.Run(kSettle);
    site_.Start(parent);
    site_.Write(parent);
    site_.Run(kSettle);
    site_.Start({2});
    site_.Run(kWatch);
    site_.Crash(Sometimes() ? parent : Indices{0});
    site_.Run(Sometimes() ? 2 * kWatch : 0);
    for (const int index : parent) {
      if (machines_.CoreOf(index) == nullptr) machines_.Start(index);
    }
    site_.Run(kWatch);
    site_.Write(parent);
  }

  // Machine 2 returns from an old image while machine 1 lags. They go on
  // without the writes that only machine 0 still has.
  void RevertedVoter() {
    site_.Write(site_.Found(3));
    site_.Crash({1, 2});
    const auto image = machines_.Save(2);
    for (int64_t left = random_.Between(1, 3); left > 0; --left) {
      site_.Crash({0, 2});
      site_.Start({0, 2});
      site_.Write({0, 2});
    }
    site_.Run(kSettle);
    site_.Crash({0, 2});
    site_.Run(kSettle);
    machines_.Restore(2, image);
    site_.Start({1, 2});
    for (int64_t left = random_.Between(1, 8); left > 0; --left)
      site_.Write({1, 2});
    site_.Run(kSettle);
    site_.MayStop({0});
    site_.Always("the member with the other history does not serve or lead",
                 [this] {
                   return !site_.Serves(0) && !machines_.CoreOf(0)->IsLeader();
                 });
    if (Sometimes()) {
      site_.Crash({1, 2});
      site_.Start({1, 2});
    }
    site_.Start({0});
    AwaitStopped({0});
    site_.Write({1, 2});
    site_.Await("both sides raise the alert", [&] {
      const auto alerts = [this](int index) {
        return !consensus::DescribeConflict(*machines_.CoreOf(index),
                                            consensus::Conflict::kHistory)
                    .empty();
      };
      return alerts(0) && (alerts(1) || alerts(2));
    });
  }

  // Old images of two removed founders boot, and elect a leader in a high
  // epoch.
  void RemovedMembersReturn() {
    Indices members = site_.Found(3);
    site_.Write(members);
    const std::vector images = {machines_.Save(0), machines_.Save(1)};
    site_.Grow(members, 5);
    const Indices removed = {0, 1};
    for (const int index : removed) site_.Remove(members, index);
    site_.Write(members);
    site_.Run(kSettle);
    site_.Crash(removed);
    site_.Run(kSettle);
    machines_.Separate(removed);
    for (const int index : removed) machines_.Restore(index, images[index]);
    site_.Start(removed);
    const consensus::Epoch high = machines_.CoreOf(2)->epoch() + 8;
    while (machines_.CoreOf(0)->epoch() < high && site_.wrong().empty()) {
      site_.Crash(removed);
      site_.Start(removed);
      site_.Write(removed);
    }
    if (Sometimes()) {
      site_.Crash({2});
      site_.Start({2});
    }
    site_.Always("removed members do not raise the epoch",
                 [this, high] { return machines_.CoreOf(2)->epoch() < high; });
    machines_.HealNetwork();
    AwaitStopped(removed);
    site_.Write(members);
  }

  // The leader's disk is cloned, and the clone boots at another address.
  void ClonedLeader() {
    Indices members = site_.Found(Sometimes() ? 1 : 3);
    members.push_back(site_.Join(members));
    site_.Write(members);
    const int leader = std::max(site_.LeaderOf(members), 0);
    const int clone = site_.Add({site_.flags(leader).id, "elsewhere:1"});
    machines_.Restore(clone, machines_.Save(leader));
    site_.Start({clone});
    site_.Always("the clone does not lead or serve", [this, clone] {
      return machines_.CoreOf(clone)->leader().IsNone();
    });
    site_.Run(kWatch);
    site_.Write(members);
  }

  // Dead spares take all places for learners, and then a voter's machine dies.
  void DeadLearners() {
    site_.limits().auto_remove_dead = true;
    site_.limits().max_learners = 2;
    const Indices founders = site_.Found(3);
    site_.Write(founders);
    site_.Crash({site_.Join(founders)});
    site_.Crash({site_.Join(founders)});
    site_.Crash({2});
    const int spare = site_.Join(founders);
    site_.Await("the new machine votes", [&] {
      return site_.Serves(spare) &&
             machines_.CoreOf(spare)->RoleName() != "learner";
    });
  }

  // One voter is lost, and a loose cable garbles what a second one reads. If
  // that member leaves its files alone, a new cable restores the quorum.
  void DamageWithoutQuorum() {
    site_.Write(site_.Found(3));
    site_.Crash({1, 2});
    const auto intact = machines_.Save(1);
    machines_.Damage(1);
    site_.Run(Sometimes() ? kSettle : 0);
    if (!machines_.TryStart(1)) {
      machines_.Restore(1, intact);
      site_.Start({1});
    }
    site_.Write({0, 1});
  }

  // An operator retires the only ensemble, orders its members to rejoin, and
  // then notices the mistake.
  void RejoinWithoutEnsemble() {
    const Indices all = site_.Found(Sometimes() ? 1 : 3);
    site_.Write(all);
    const EnsembleId ensemble = machines_.CoreOf(0)->hard_state().ensemble;
    ClientWrites clients(machines_, site_);
    site_.Await("a write is acknowledged", [&] {
      clients.Step();
      return clients.CountOf(ensemble) > 0;
    });
    site_.MayStop(all);
    for (const int index : all) machines_.Retire(index);
    for (const auto order :
         {start::OperatorOrder::kRejoin, start::OperatorOrder::kResume}) {
      site_.Run(kSettle);
      for (const int index : all) {
        if (site_.IsStopped(index)) machines_.Restart(index, order);
      }
    }
    site_.Await("the acknowledged write is served again", [&] {
      return site_.Serves(0) && !clients.FindLost(ensemble, 0);
    });
  }

  static constexpr std::pair<const char*, void (LifeCycle::*)()> kStories[] = {
      {"second founding", &LifeCycle::SecondFounding},
      {"leftover voter", &LifeCycle::Leftover},
      {"reused address", &LifeCycle::ReusedAddress},
      {"parent returns", &LifeCycle::ParentReturns},
      {"needless rescue returns", &LifeCycle::NeedlessRescueReturns},
      {"reverted voter", &LifeCycle::RevertedVoter},
      {"removed members return", &LifeCycle::RemovedMembersReturn},
      {"cloned leader", &LifeCycle::ClonedLeader},
      {"dead learners", &LifeCycle::DeadLearners},
      {"damage without a quorum", &LifeCycle::DamageWithoutQuorum},
      {"rejoin without an ensemble", &LifeCycle::RejoinWithoutEnsemble},
  };

  Machines& machines_;
  SeededRandom& random_;
  Site<Machines> site_;
};

}  // namespace quorate::simulation

#endif  // QUORATE_TESTS_SIMULATION_COMMON_LIFE_CYCLE_H_
