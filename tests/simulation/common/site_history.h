// SiteHistory: what has really happened on a site, for operator_judge.h. It
// records the operator's orders, and which machine had a leader when.

#ifndef QUORATE_TESTS_SIMULATION_COMMON_SITE_HISTORY_H_
#define QUORATE_TESTS_SIMULATION_COMMON_SITE_HISTORY_H_

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "coord/base/ids.h"
#include "coord/consensus/state/core_state.h"
#include "tests/simulation/common/site.h"

namespace quorate::simulation {

// Only the list of a staging ensemble names it. No machine has it.
inline constexpr char kStagingAddress[] = "staging:1";

template <typename Machines>
class SiteHistory {
 public:
  static constexpr int64_t kLongAgoMs = -1'000'000;

  struct Ensemble {
    // Of the founding that its data goes back to; empty in a drill.
    std::string founders;
    EnsembleId parent;
    std::set<EnsembleId> meant_to_replace;
    bool is_drill = false;  // or a descendant of one
    bool is_retired = false;
    bool has_served = false;
    bool began_beside_another = false;
    // When a running member of it last listed each address.
    std::map<std::string, int64_t> listed_ms;
    std::set<int> machines;  // that belonged to it before the last step
    consensus::Epoch epoch = 0;
    int64_t elected_ms = 0;  // in that epoch
    // It has had a leader between these times, apart from elections.
    int64_t led_since_ms = 0;
    int64_t led_until_ms = kLongAgoMs;
  };

  struct Machine {
    bool was_removed = false;  // by the operator, at any time
    // The operator has put data on it since it was last reimaged.
    bool was_given_data = false;
    // The rest is about the process that runs there.
    std::optional<int64_t> uptime_ms = {};  // nothing while it is down
    MemberKey key = {};
    EnsembleId ensemble = {};
    bool is_stopped = false;
    std::optional<int64_t> empty_since_ms = {};  // also under an earlier id
    std::optional<int64_t> led_since_ms = {};
    int64_t led_until_ms = kLongAgoMs;
  };

  // The machines on which something has happened in the last step.
  struct Changes {
    std::vector<int> stopped;
    std::vector<int> joined;
  };

  SiteHistory(const Machines& machines, const Site<Machines>& site)
      : machines_(machines), site_(site) {}

  Ensemble& of(EnsembleId id) { return ensembles_[id]; }
  Machine& machine(int index) { return processes_[index]; }

  // The operator has rescued or restored the data of `parent` as `id`.
  void NoteCopy(EnsembleId id, EnsembleId parent, bool is_drill) {
    const Ensemble& original = of(parent);
    Ensemble& copy = of(id);
    copy.parent = parent;
    copy.is_drill = is_drill || original.is_drill;
    if (is_drill) return;
    copy.founders = original.founders;
    copy.meant_to_replace = original.meant_to_replace;
    copy.meant_to_replace.insert(parent);
  }

  // These machines reach only each other from now on.
  void NoteCutOff(std::vector<int> some) {
    if (!some.empty() || !cut_off_.empty()) rewired_ms_ = now_ms();
    cut_off_ = std::move(some);
  }
  bool IsPartitioned() const { return !cut_off_.empty(); }
  bool Reach(int a, int b) const {
    return std::ranges::count(cut_off_, a) == std::ranges::count(cut_off_, b);
  }

  Changes Observe() {
    for (const auto& [index, process] : processes_)
      of(process.ensemble).machines.insert(index);
    Changes changes;
    for (int index = 0; index < site_.size(); ++index) Observe(index, changes);
    return changes;
  }

  // Whether all ensembles go back to one list of founders.
  bool HasOneOrigin() const {
    return origins_.size() == 1 &&
           std::ranges::none_of(ensembles_, [](const auto& entry) {
             return entry.second.is_drill;
           });
  }

  bool AreTwins(EnsembleId a, EnsembleId b) {
    return of(a).parent == of(b).parent &&
           of(a).meant_to_replace == of(b).meant_to_replace;
  }

  // Whether a successor of the machine's ensemble serves, and has done so since
  // before this machine had a leader.
  bool ReturnedToSuccessor(int index) {
    const Machine& process = machine(index);
    return std::ranges::any_of(ensembles_, [&](const auto& entry) {
      const Ensemble& other = entry.second;
      return other.meant_to_replace.contains(process.ensemble) &&
             IsRunning(other, *machines_.CoreOf(index)) &&
             other.led_since_ms <= process.led_since_ms.value_or(now_ms());
    });
  }

  // Whether `leader` has led, and reached `index`, since that was emptied.
  bool HasCalledThroughout(int leader, int index) {
    const int64_t since_ms = machine(index).empty_since_ms.value_or(0);
    return Reach(leader, index) && rewired_ms_ < since_ms &&
           of(machine(leader).ensemble).elected_ms < since_ms;
  }

  // Whether any ensemble but `own` has listed the machine since it was emptied.
  bool WasListedByAnother(int index, EnsembleId own) {
    const int64_t since_ms = machine(index).empty_since_ms.value_or(now_ms());
    return std::ranges::any_of(ensembles_, [&](const auto& entry) {
      const auto& listed_ms = entry.second.listed_ms;
      const auto listed = listed_ms.find(site_.flags(index).address);
      return entry.first != own && listed != listed_ms.end() &&
             listed->second >= since_ms;
    });
  }

 private:
  using CoreState = consensus::CoreState;

  int64_t now_ms() const { return site_.now() / kMillisecond; }

  // An election may be in progress, so a short gap counts as running.
  bool IsRunning(const Ensemble& ensemble, const CoreState& any) const {
    return now_ms() - ensemble.led_until_ms <= 10 * any.options().election_ms;
  }

  void Observe(int index, Changes& changes) {
    const CoreState* core = machines_.CoreOf(index);
    Machine& process = machine(index);
    if (core == nullptr || !process.uptime_ms ||
        core->now_ms() < *process.uptime_ms || core->key() != process.key) {
      const bool is_still_empty = core != nullptr && process.ensemble.IsNone();
      process = {.was_removed = process.was_removed,
                 .was_given_data = process.was_given_data,
                 .empty_since_ms =
                     is_still_empty ? process.empty_since_ms : std::nullopt};
      if (core == nullptr) return;
      // What a process finds on its disk has been judged before.
      process.ensemble = core->hard_state().ensemble;
      process.is_stopped = core->IsStopped();
      process.key = core->key();
    }
    process.uptime_ms = core->now_ms();
    const EnsembleId id = core->hard_state().ensemble;
    if (id.IsNone()) {
      process.empty_since_ms = process.empty_since_ms.value_or(now_ms());
      process.ensemble = id;
      return;
    }
    const bool was_empty = std::exchange(process.ensemble, id).IsNone();
    if (was_empty && process.empty_since_ms) changes.joined.push_back(index);
    if (!std::exchange(process.is_stopped, core->IsStopped()) &&
        core->IsStopped()) {
      changes.stopped.push_back(index);
    }
    Ensemble& ensemble = of(id);
    if (ensemble.parent.IsNone() && ensemble.founders.empty() &&
        core->configuration().ensemble() == id) {
      NoteFounding(*core, ensemble);
    }
    if (core->IsStopped()) return;
    for (const consensus::Member& member : core->configuration().members())
      ensemble.listed_ms[member.address] = now_ms();
    NoteLeadership(*core, process, ensemble);
    if (site_.LeaderOf({index}) >= 0) NoteService(*core, ensemble);
  }

  void NoteFounding(const CoreState& core, Ensemble& ensemble) {
    ensemble.founders = DescribeFounders(core.options().manifest.value());
    origins_.insert(ensemble.founders);
    ensemble.began_beside_another =
        std::ranges::any_of(ensembles_, [&](const auto& entry) {
          return &entry.second != &ensemble &&
                 entry.second.founders == ensemble.founders &&
                 IsRunning(entry.second, core);
        });
  }

  void NoteLeadership(const CoreState& core, Machine& process,
                      Ensemble& ensemble) {
    if (core.leader().IsNone()) {
      if (now_ms() - process.led_until_ms > 6 * core.options().election_ms)
        process.led_since_ms.reset();
      return;
    }
    // An ensemble all of whose processes are new has had a gap, however short.
    const bool has_witness =
        std::ranges::any_of(processes_, [&](const auto& entry) {
          return entry.second.ensemble == process.ensemble &&
                 entry.second.led_until_ms != kLongAgoMs;
        });
    if (!has_witness || !IsRunning(ensemble, core))
      ensemble.led_since_ms = now_ms();
    process.led_since_ms = process.led_since_ms.value_or(now_ms());
    process.led_until_ms = ensemble.led_until_ms = now_ms();
  }

  void NoteService(const CoreState& leader, Ensemble& ensemble) {
    if (!std::exchange(ensemble.has_served, true)) {
      for (const EnsembleId replaced : ensemble.meant_to_replace)
        ensemble.began_beside_another |= IsRunning(of(replaced), leader);
    }
    if (leader.epoch() > ensemble.epoch) {
      ensemble.epoch = leader.epoch();
      ensemble.elected_ms = now_ms();
    }
  }

  const Machines& machines_;
  const Site<Machines>& site_;
  std::map<EnsembleId, Ensemble> ensembles_;
  std::map<int, Machine> processes_;
  std::set<std::string> origins_;  // the lists of founders that were used
  std::vector<int> cut_off_;
  int64_t rewired_ms_ = 0;
};

}  // namespace quorate::simulation

#endif  // QUORATE_TESTS_SIMULATION_COMMON_SITE_HISTORY_H_
