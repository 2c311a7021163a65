// OperatorJudge: watches the machines of hurried_operator.h, and checks what
// users need:
//
// 1. Every write that an ensemble has acknowledged is there at the end.
// 2. A member stops only if a person has ordered it, if a successor was serving
//    before this member was, or if its ensemble began beside another one.
// 3. An empty machine joins the ensemble that it was meant for.
// 4. Two related ensembles that reach each other both raise the alert.
// 5. An ensemble with a majority of its disks serves again by itself, and every
//    voter's machine that has no other use votes again.
//
// It judges by what the operator has done, by who had a leader when, and by
// what clients saw. It reads no member's opinion of another ensemble.

#ifndef QUORATE_TESTS_SIMULATION_COMMON_OPERATOR_JUDGE_H_
#define QUORATE_TESTS_SIMULATION_COMMON_OPERATOR_JUDGE_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/strings/str_cat.h"
#include "coord/base/ids.h"
#include "coord/consensus/life_cycle/bootstrap.h"
#include "coord/consensus/life_cycle/conflict_handler.h"
#include "coord/consensus/state/core_state.h"
#include "tests/simulation/common/client_writes.h"
#include "tests/simulation/common/site.h"
#include "tests/simulation/common/site_history.h"

namespace quorate::simulation {

template <typename Machines>
class OperatorJudge {
 public:
  using Indices = std::vector<int>;

  OperatorJudge(Machines& machines, Site<Machines>& site)
      : machines_(machines),
        site_(site),
        history_(machines, site),
        clients_(machines, site) {}

  // The operator reports its orders here.
  SiteHistory<Machines>& history() { return history_; }

  // Lets clients write, and checks outcomes 2 and 3, from now on.
  void Watch() {
    site_.AfterEachStep([this] { Observe(); });
    Observe();
  }

  // These machines have just been started, perhaps after a rescue or a restore.
  // None may serve beside a parent that was serving and calls it, and only one
  // of those that list each other.
  void ExpectSuccessorsToLookFirst(const Indices& some) {
    Indices beside_parent;
    std::vector<std::pair<int, int>> twins;
    for (const int index : some) {
      const CoreState& core = *machines_.CoreOf(index);
      if (!IsFresh(core)) continue;
      for (const int other : Running()) {
        const CoreState& rival = *machines_.CoreOf(other);
        if (other == index || !history_.Reach(index, other)) continue;
        if (IsLeader(other) && ReachesQuorum(other) && Lists(rival, core) &&
            IdOf(rival) == history_.of(IdOf(core)).parent &&
            now_ms() - history_.of(IdOf(rival)).elected_ms > 1'000) {
          beside_parent.push_back(index);
        }
        if (IsFresh(rival) && FlagsName(core, rival.options().address) &&
            history_.AreTwins(IdOf(core), IdOf(rival))) {
          twins.emplace_back(index, other);
        }
      }
    }
    site_.Run(4 * kSecond);
    for (const int index : beside_parent) {
      if (!site_.IsStopped(index))
        site_.Fail(absl::StrCat("m", index + 1, " serves beside its parent"));
    }
    for (const auto& [index, twin] : twins) {
      if (IsLeader(index) && IsLeader(twin))
        site_.Fail(absl::StrCat("m", index + 1, " serves beside m", twin + 1));
    }
  }

  // The operator has gone on only when the readiness checks passed.
  void ExpectService(EnsembleId ensemble) {
    site_.Run(kSecond);
    const size_t before = clients_.CountOf(ensemble);
    site_.Await("writes go on after a procedure that obeyed every check",
                [&] { return clients_.CountOf(ensemble) > before; });
  }

  // All machines run, and reach each other.
  void AwaitOutcomes() {
    int calm_steps = 0;
    std::string missing;
    site_.Await("the outcomes hold", [&] {
      missing = WhatIsMissing();
      calm_steps = missing.empty() ? calm_steps + 1 : 0;
      return calm_steps > 40;
    });
    if (!missing.empty()) site_.Explain(missing);
    for (const int index : Running()) {
      if (IsLeader(index)) ExpectAllWrites(index);
    }
  }

 private:
  using CoreState = consensus::CoreState;

  int64_t now_ms() const { return site_.now() / kMillisecond; }
  static EnsembleId IdOf(const CoreState& core) {
    return core.hard_state().ensemble;
  }
  bool IsLeader(int index) const { return site_.LeaderOf({index}) >= 0; }
  bool IsFresh(const CoreState& core) {
    return !IdOf(core).IsNone() && !history_.of(IdOf(core)).parent.IsNone() &&
           !history_.of(IdOf(core)).has_served;
  }
  static bool HasOwnConfiguration(const CoreState& core) {
    return !IdOf(core).IsNone() &&
           core.configuration().ensemble() == IdOf(core);
  }
  static bool Lists(const CoreState& core, const CoreState& other) {
    return core.configuration().FindAddress(other.options().address) != nullptr;
  }
  static bool ListNames(const consensus::Manifest& list,
                        const std::string& address) {
    return std::ranges::count(list.founders, address,
                              &consensus::Manifest::Founder::address) > 0;
  }
  static bool FlagsName(const CoreState& core, const std::string& address) {
    const consensus::Options& flags = core.options();
    return std::ranges::count(flags.seeds, address) > 0 ||
           (flags.manifest && ListNames(*flags.manifest, address));
  }

  // The machines whose members run, and have not stopped.
  Indices Running() const {
    Indices running;
    for (int index = 0; index < site_.size(); ++index) {
      if (machines_.CoreOf(index) != nullptr && !site_.IsStopped(index))
        running.push_back(index);
    }
    return running;
  }

  bool HasQuorumAmong(const CoreState& core, const Indices& some) const {
    return core.configuration().HasQuorum([&](MemberId id) {
      return std::ranges::any_of(some, [&](int index) {
        const CoreState& other = *machines_.CoreOf(index);
        return IdOf(other) == IdOf(core) &&
               other.key() == core.configuration().Find(id)->Key();
      });
    });
  }

  // A leader may not have noticed yet that a rescue has taken its last voter.
  bool ReachesQuorum(int leader) {
    Indices reached = Running();
    std::erase_if(reached, [&](int index) {
      return index != leader && !history_.Reach(leader, index);
    });
    return HasQuorumAmong(*machines_.CoreOf(leader), reached);
  }

  void Observe() {
    clients_.Step();
    const auto changes = history_.Observe();
    for (const int index : changes.stopped) JudgeStop(index);
    for (const int index : changes.joined) JudgeJoin(index);
  }

  void JudgeStop(int index) {
    const CoreState& core = *machines_.CoreOf(index);
    const auto& ensemble = history_.of(IdOf(core));
    const bool is_accepted = core.hard_state().removed
                                 ? history_.machine(index).was_removed
                                 : !ensemble.has_served ||
                                       ensemble.is_retired ||
                                       ensemble.began_beside_another ||
                                       history_.ReturnedToSuccessor(index);
    if (is_accepted) return;
    site_.Fail(absl::StrCat("m", index + 1, " has stopped without cause: ",
                            core.stop_reason()->reason));
  }

  void JudgeJoin(int index) {
    const auto& list = site_.flags(index).manifest;
    if (!list.has_value()) return;
    // A machine with production's data rejoins production, whatever its list.
    if (ListNames(*list, kStagingAddress) &&
        !history_.machine(index).was_given_data) {
      site_.Fail(absl::StrCat("the staging founder m", index + 1,
                              " has joined production"));
    }
    const auto& joined = history_.of(IdOf(*machines_.CoreOf(index)));
    if (!joined.is_drill || joined.machines.contains(index)) return;
    for (const int other : Running()) {
      const CoreState& leader = *machines_.CoreOf(other);
      if (IsLeader(other) && Lists(leader, *machines_.CoreOf(index)) &&
          history_.of(IdOf(leader)).founders == DescribeFounders(*list) &&
          history_.HasCalledThroughout(other, index)) {
        site_.Fail(absl::StrCat("m", index + 1, " has joined a drill"));
      }
    }
  }

  void ExpectAllWrites(int leader) {
    // A new leader may not have applied everything yet.
    const EnsembleId ensemble = IdOf(*machines_.CoreOf(leader));
    std::optional<uint64_t> lost = clients_.FindLost(ensemble, leader);
    for (int step = 0; step < 40 && lost.has_value(); ++step) {
      site_.Run(50 * kMillisecond);
      lost = clients_.FindLost(ensemble, leader);
    }
    if (lost.has_value()) {
      site_.Fail(absl::StrCat("the acknowledged write ", *lost,
                              " is missing at m", leader + 1));
    }
  }

  std::string WhatIsMissing() {
    for (const int index : Running()) {
      const CoreState& core = *machines_.CoreOf(index);
      if (!HasOwnConfiguration(core)) continue;
      const std::string missing =
          IsLeader(index) ? MissingAtLeader(core) : MissingLeader(core);
      if (!missing.empty()) return absl::StrCat("m", index + 1, ": ", missing);
    }
    return "";
  }

  std::string MissingLeader(const CoreState& core) const {
    Indices members = Running();
    std::erase_if(members, [&](int index) {
      return IdOf(*machines_.CoreOf(index)) != IdOf(core);
    });
    const auto has_quorum = [&](int index) {
      return HasQuorumAmong(*machines_.CoreOf(index), members);
    };
    return site_.LeaderOf(members) < 0 &&
                   std::ranges::all_of(members, has_quorum)
               ? "a majority of the disks runs, but has no leader"
               : "";
  }

  // Whether the flags of the machine, and the other ensembles, leave no
  // doubt that it belongs to the ensemble of `leader`.
  bool BelongsTo(int index, const CoreState& leader) {
    const CoreState& core = *machines_.CoreOf(index);
    if (!IdOf(core).IsNone()) return IdOf(core) == IdOf(leader);
    const auto& list = site_.flags(index).manifest;
    if (!list.has_value()) {
      // Its seeds may be members of another ensemble, which does not take it.
      const auto* joining = std::get_if<consensus::Joining>(&core.role());
      return joining == nullptr || !consensus::IsFinal(joining->last_refusal);
    }
    const consensus::Configuration& members = leader.configuration();
    return !history_.WasListedByAnother(index, IdOf(leader)) &&
           (history_.of(IdOf(leader)).founders == DescribeFounders(*list) ||
            members.HasQuorum([&](MemberId id) {
              return ListNames(*list, members.Find(id)->address);
            }));
  }

  std::string MissingAtLeader(const CoreState& leader) {
    const auto& own = history_.of(IdOf(leader));
    for (const int index : Running()) {
      const CoreState& core = *machines_.CoreOf(index);
      const bool is_voters_machine = std::ranges::any_of(
          leader.configuration().members(), [&](const consensus::Member& each) {
            return each.voter && each.address == core.options().address;
          });
      if (is_voters_machine && BelongsTo(index, leader) &&
          !leader.configuration().IsVoter(core.key())) {
        return absl::StrCat("machine m", index + 1, " does not vote again");
      }
      if (!HasOwnConfiguration(core) || IdOf(core) == IdOf(leader)) continue;
      // An address that once had an unrelated ensemble is not asked again.
      const bool asks = history_.HasOneOrigin() && !own.parent.IsNone() &&
                        FlagsName(leader, core.options().address);
      if ((Lists(leader, core) || asks) && !own.founders.empty() &&
          history_.of(IdOf(core)).founders == own.founders &&
          !(consensus::RecentRival(leader) && consensus::RecentRival(core))) {
        return absl::StrCat("another ensemble at m", index + 1,
                            " goes unreported");
      }
    }
    return "";
  }

  Machines& machines_;
  Site<Machines>& site_;
  SiteHistory<Machines> history_;
  ClientWrites<Machines> clients_;
};

}  // namespace quorate::simulation

#endif  // QUORATE_TESTS_SIMULATION_COMMON_OPERATOR_JUDGE_H_
