// OperatorJudge: watches the machines of hurried_operator.h, and checks the
// outcomes that are stated there.

#ifndef QUORATE_TESTS_SIMULATION_COMMON_OPERATOR_JUDGE_H_
#define QUORATE_TESTS_SIMULATION_COMMON_OPERATOR_JUDGE_H_

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/strings/str_cat.h"
#include "coord/base/ids.h"
#include "coord/base/zxid.h"
#include "coord/consensus/conflict_handler.h"
#include "coord/consensus/core.h"
#include "coord/consensus/membership/bootstrap.h"
#include "coord/consensus/membership/lost_disk.h"
#include "tests/simulation/common/site.h"

namespace quorate::simulation {

template <typename Machines>
class OperatorJudge {
 public:
  using Indices = std::vector<int>;

  OperatorJudge(Machines& machines, Site<Machines>& site)
      : machines_(machines), site_(site) {}

  // Checks outcome 1 from now on.
  void Watch() {
    site_.Always("an ensemble stops only for a reason that users accept",
                 [this] { return Observe(); });
    Observe();
  }

  // These machines have just been started, perhaps after a rescue or a restore.
  // None may serve beside a parent that was serving and calls it, and only one
  // of those that list each other.
  void ExpectSuccessorsToLookFirst(const Indices& some,
                                   const Indices& cut_off) {
    const auto reach = [&](int a, int b) {
      return std::ranges::count(cut_off, a) == std::ranges::count(cut_off, b);
    };
    Indices beside_parent;
    std::vector<std::pair<int, int>> twins;
    for (const int index : some) {
      const Core& core = *machines_.CoreOf(index);
      for (const int other : Running()) {
        const Core& rival = *machines_.CoreOf(other);
        if (other == index || !reach(index, other) || !IsFresh(core)) continue;
        if (IsLeader(other) && Lists(rival, core) &&
            IdOf(rival) == core.configuration().parent() &&
            now_ms() - ensembles_[IdOf(rival)].leader_since_ms > 1'000) {
          beside_parent.push_back(index);
        }
        if (IsFresh(rival) && FlagsName(core, rival) &&
            rival.configuration().parent() == core.configuration().parent()) {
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
  }

 private:
  using Core = consensus::Core;

  struct Ensemble {
    std::string founders;  // of the founding that its data goes back to
    consensus::Zxid acknowledged;
    bool has_served = false;
    bool may_stop = false;
    int64_t led_ms = -1'000'000;  // when a member last had a leader
    consensus::Epoch epoch = 0;
    int64_t leader_since_ms = 0;  // of that epoch
  };

  int64_t now_ms() const { return site_.now() / kMillisecond; }
  static EnsembleId IdOf(const Core& core) {
    return core.hard_state().ensemble;
  }
  bool IsLeader(int index) const { return site_.LeaderOf({index}) >= 0; }
  bool IsFresh(const Core& core) const {
    const auto known = ensembles_.find(IdOf(core));
    return HasOwnConfiguration(core) &&
           !core.configuration().parent().IsNone() &&
           (known == ensembles_.end() || !known->second.has_served);
  }
  static bool HasOwnConfiguration(const Core& core) {
    return !IdOf(core).IsNone() &&
           core.configuration().ensemble() == IdOf(core);
  }
  static bool Lists(const Core& core, const Core& other) {
    return core.configuration().FindAddress(other.options().address) != nullptr;
  }
  static bool FlagsName(const Core& core, const Core& other) {
    const consensus::Options& flags = core.options();
    const std::string& address = other.options().address;
    return std::ranges::count(flags.seeds, address) > 0 ||
           (flags.manifest &&
            std::ranges::count(flags.manifest->founders, address,
                               &consensus::Manifest::Founder::address) > 0);
  }

  // Its flags lead to another ensemble, which does not take it.
  static bool IsRefusedBySeeds(const Core& core) {
    const auto* joining = std::get_if<consensus::Joining>(&core.role());
    return joining != nullptr && consensus::IsFinal(joining->last_refusal);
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

  // An election may be in progress, so a short gap counts as running.
  bool IsAnotherRunning(const Core& core) const {
    return std::ranges::any_of(ensembles_, [&](const auto& entry) {
      return entry.first != IdOf(core) &&
             now_ms() - entry.second.led_ms <= 10 * core.options().election_ms;
    });
  }

  void NoteBeginning(const Core& core) {
    const consensus::Configuration& first = core.configuration();
    Ensemble& ensemble = ensembles_[IdOf(core)];
    if (first.parent().IsNone()) {
      ensemble.founders =
          consensus::DescribeFounders(core.options().manifest.value());
      ensemble.may_stop = IsAnotherRunning(core);
    } else {
      ensemble.founders = ensembles_[first.parent()].founders;
    }
    origins_.insert(ensemble.founders);
  }

  // Returns false if a member has stopped that must not.
  bool Observe() {
    for (int index = 0; index < site_.size(); ++index) {
      const Core* core = machines_.CoreOf(index);
      if (core == nullptr || IdOf(*core).IsNone()) continue;
      if (!ensembles_.contains(IdOf(*core))) {
        if (!HasOwnConfiguration(*core)) continue;
        NoteBeginning(*core);
      }
      Ensemble& ensemble = ensembles_[IdOf(*core)];
      if (!core->leader().IsNone()) ensemble.led_ms = now_ms();
      if (IsLeader(index)) NoteLeader(*core, ensemble);
    }
    for (int index = 0; index < site_.size(); ++index) {
      if (site_.IsStopped(index) && !MayHaveStopped(*machines_.CoreOf(index)))
        return false;
    }
    return true;
  }

  bool MayHaveStopped(const Core& core) const {
    if (consensus::NeedsNewId(*core.stop_reason())) return true;
    const auto known = ensembles_.find(IdOf(core));
    return core.hard_state().stop_cause == consensus::StopCause::kGaveWay &&
           (known == ensembles_.end() || !known->second.has_served ||
            known->second.may_stop);
  }

  void NoteLeader(const Core& core, Ensemble& ensemble) {
    ensemble.has_served = true;
    ensemble.acknowledged = std::max(ensemble.acknowledged, core.commit());
    if (core.epoch() > ensemble.epoch) {
      ensemble.epoch = core.epoch();
      ensemble.leader_since_ms = now_ms();
    }
    for (const EnsembleId replaced : core.configuration().replaced())
      ensembles_[replaced].may_stop = true;
  }

  std::string WhatIsMissing() {
    for (const int index : Running()) {
      const Core& core = *machines_.CoreOf(index);
      if (!HasOwnConfiguration(core)) continue;
      std::string missing =
          IsLeader(index) ? MissingAtLeader(core) : MissingLeader(core);
      if (!missing.empty()) return absl::StrCat("m", index + 1, ": ", missing);
    }
    return "";
  }

  std::string MissingLeader(const Core& core) const {
    Indices members = Running();
    std::erase_if(members, [&](int index) {
      return IdOf(*machines_.CoreOf(index)) != IdOf(core);
    });
    const auto has_quorum = [&](int index) {
      const auto& configuration = machines_.CoreOf(index)->configuration();
      return configuration.HasQuorum([&](MemberId id) {
        return std::ranges::any_of(members, [&](int other) {
          return machines_.CoreOf(other)->key() ==
                 configuration.Find(id)->Key();
        });
      });
    };
    return site_.LeaderOf(members) < 0 &&
                   std::ranges::all_of(members, has_quorum)
               ? "a majority of the disks runs, but has no leader"
               : "";
  }

  std::string MissingAtLeader(const Core& leader) {
    const Ensemble& own = ensembles_[IdOf(leader)];
    if (leader.commit() < own.acknowledged)
      return "acknowledged writes are gone";
    for (const int index : Running()) {
      const Core& core = *machines_.CoreOf(index);
      const auto& members = leader.configuration().members();
      const bool is_voters_machine =
          std::ranges::any_of(members, [&](const consensus::Member& member) {
            return member.voter && member.address == core.options().address;
          });
      if (IdOf(core).IsNone() || IdOf(core) == IdOf(leader)) {
        if (is_voters_machine && !IsRefusedBySeeds(core) &&
            !leader.configuration().IsVoter(core.key()))
          return absl::StrCat("machine m", index + 1, " does not vote again");
        continue;
      }
      // An address that once had an unrelated ensemble is not asked again.
      const bool asks = origins_.size() == 1 && FlagsName(leader, core) &&
                        !leader.configuration().parent().IsNone();
      if ((Lists(leader, core) || asks) && HasOwnConfiguration(core) &&
          ensembles_[IdOf(core)].founders == own.founders &&
          !(consensus::RecentRival(leader) && consensus::RecentRival(core))) {
        return absl::StrCat("another ensemble at m", index + 1,
                            " goes unreported");
      }
    }
    return "";
  }

  Machines& machines_;
  Site<Machines>& site_;
  std::map<EnsembleId, Ensemble> ensembles_;
  std::set<std::string> origins_;  // the lists of founders that were used
};

}  // namespace quorate::simulation

#endif  // QUORATE_TESTS_SIMULATION_COMMON_OPERATOR_JUDGE_H_
