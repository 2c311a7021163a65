// Site: the machines of life_cycle.h or hurried_operator.h, and the checks that
// run while time passes on them.
//
// It is a template because the simulators link different builds of the core.

#ifndef QUORATE_TESTS_SIMULATION_COMMON_SITE_H_
#define QUORATE_TESTS_SIMULATION_COMMON_SITE_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <numeric>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/strings/str_cat.h"
#include "coord/base/ids.h"
#include "coord/base/seeded_random.h"
#include "coord/consensus/state/core_state.h"
#include "coord/consensus/state/requests.h"
#include "coord/start/plan/restart_plan.h"
#include "tests/simulation/common/event_queue.h"

namespace quorate::simulation {

// What a member is started with.
struct Flags {
  MemberId id;
  std::string address;
  std::optional<consensus::Manifest> manifest = {};
  std::vector<std::string> seeds = {};
};

// A client has learnt that `ensemble` has made this write.
struct Acknowledgement {
  EnsembleId ensemble;
  uint64_t write = 0;
};

// Machines has these functions, which name a machine by its index:
//   int Add(Flags)      a machine with an empty disk, which is down
//   Start, Crash, Wipe(i, Flags), SetFlags(i, Flags), Damage, SkewClock
//   bool TryStart(i)                      false if the member refuses
//   bool Restart(i, OperatorOrder)        false if the plan leaves it stopped
//   Image Save(i), Restore(i, Image)      its disk, block by block
//   Backup BackUp(i)
//   EnsembleId Rescue(i, is_drill), RestoreBackup(i, Backup, is_drill)
//                                         none if it is refused
//   const CoreState* CoreOf(i)                 null while it is down
//   Write(i), Change(i, MembershipChange), OrderFounding(i), Retire
//   ReportOthersLackQuorum(i, bool)
//   WriteAsClient(i, number), TakeAcknowledgements(), WritesAt(i)
//   Separate(indices), HealNetwork(), RunFor(time)
template <typename Machines>
class Site {
 public:
  using Indices = std::vector<int>;
  struct Wish {
    uint64_t change_id = 0;
    std::vector<MemberId> promote = {};
    std::vector<MemberId> remove = {};
  };

  Site(Machines& machines, SeededRandom& random)
      : machines_(machines), random_(random) {
    limits_.stabilisation_ms = limits_.promotion_distance_ms = 1'000;
    limits_.contact_ms = 500;
    limits_.dead_ms = 2'000;
  }

  // What has gone wrong first; empty if nothing has. No time passes after that.
  const std::string& wrong() const { return wrong_; }
  consensus::Limits& limits() { return limits_; }
  const Flags& flags(int index) const { return flags_[index]; }

  int size() const { return static_cast<int>(flags_.size()); }
  Micros now() const { return now_; }
  void Fail(std::string what) {
    if (wrong_.empty()) wrong_ = std::move(what);
  }
  void Explain(const std::string& why) { absl::StrAppend(&wrong_, ": ", why); }

  // By default, every founder that waits gets the order to found.
  void StopOrderingFoundings() { orders_foundings_ = false; }

  // Only these members may stop in a conflict (outcome 2).
  void MayStop(const Indices& some) {
    may_stop_.insert(some.begin(), some.end());
  }
  // `holds` must be true from now on.
  void Always(std::string what, std::function<bool()> holds) {
    invariants_.emplace_back(std::move(what), std::move(holds));
  }

  void AfterEachStep(std::function<void()> action) {
    after_step_ = std::move(action);
  }

  int Add(Flags flags) {
    flags_.push_back(flags);
    const int index = machines_.Add(std::move(flags));
    machines_.SkewClock(index);
    return index;
  }

  // The flags of a founder whose list has these machines, in ascending order.
  Flags ListFlags(int index, const Indices& listed) const {
    consensus::Manifest manifest = {.founders = {}, .limits = limits_};
    for (const int i : listed)
      manifest.founders.push_back({IdOf(i), AddressOf(i)});
    return {IdOf(index), AddressOf(index), manifest};
  }
  static Indices First(int count) {
    Indices some(static_cast<size_t>(count));
    std::iota(some.begin(), some.end(), 0);
    return some;
  }
  static Flags JoinFlags(int index, const Indices& seeds) {
    Flags flags = {IdOf(index), AddressOf(index)};
    for (const int seed : seeds) flags.seeds.push_back(AddressOf(seed));
    return flags;
  }
  // REQUIRES: the machine is down.
  void SetFlags(int index, const Flags& flags) {
    flags_[index] = flags;
    machines_.SetFlags(index, flags);
  }

  Indices Found(int count) {
    Indices founders;
    for (int i = 0; i < count; ++i)
      founders.push_back(Add(ListFlags(i, First(count))));
    Start(founders);
    AwaitLeader(founders);
    Run(kSecond);
    return founders;
  }

  int Join(const Indices& members) {
    const int index = Add(JoinFlags(size(), members));
    Start({index});
    Await("a learner catches up", [&] { return Serves(index); });
    return index;
  }

  void Grow(Indices& members, size_t size) {
    while (members.size() < size) {
      members.push_back(Join(members));
      Change(members, {.promote = {IdOf(members.back())}});
    }
  }

  void Remove(Indices& members, int index) {
    std::erase(members, index);
    Indices all = members;
    all.push_back(index);
    Change(all, {.remove = {IdOf(index)}});
    AwaitLeader(members);
  }

  // Asks the leader among `members` once, if there is one.
  void OfferChange(const Indices& members, const Wish& wish) {
    const int leader = LeaderOf(members);
    if (leader < 0) return;
    consensus::MembershipChange change;
    change.change_id = wish.change_id;
    change.expected_version =
        machines_.CoreOf(leader)->configuration().version();
    change.promote = wish.promote;
    change.remove = wish.remove;
    change.allow_fewer = true;
    machines_.Change(leader, change);
  }

  // Writes at the leader until all of `members` have committed one more record.
  void Write(const Indices& members) {
    consensus::Zxid before;
    for (const int index : members) {
      if (const auto* core = machines_.CoreOf(index))
        before = std::max(before, core->log().last());
    }
    Await("a write commits", [&] {
      if (const int leader = LeaderOf(members); leader >= 0)
        machines_.Write(leader);
      return std::ranges::all_of(members, [&](int index) {
        return machines_.CoreOf(index)->commit() > before;
      });
    });
  }

  void Start(const Indices& some) {
    for (const int index : some) machines_.Start(index);
  }
  void Crash(const Indices& some) {
    for (const int index : some) machines_.Crash(index);
  }

  // It has committed a record of the epoch that it leads or follows.
  bool Serves(int index) const {
    const consensus::CoreState* core = machines_.CoreOf(index);
    return core != nullptr && !core->leader().IsNone() &&
           core->commit().epoch() == core->epoch();
  }
  bool IsStopped(int index) const {
    const consensus::CoreState* core = machines_.CoreOf(index);
    return core != nullptr && core->IsStopped();
  }
  // Returns -1 if none of `members` leads and serves.
  int LeaderOf(const Indices& members) const {
    for (const int index : members) {
      if (Serves(index) && machines_.CoreOf(index)->IsLeader()) return index;
    }
    return -1;
  }

  void AwaitLeader(const Indices& members) {
    Await("a leader serves", [&] { return LeaderOf(members) >= 0; });
  }

  void Await(const std::string& what, absl::FunctionRef<bool()> done) {
    for (Micros waited = 0; wrong_.empty() && !done(); waited += kStep) {
      if (waited > kLongestWait) wrong_ = "waited in vain until " + what;
      Run(kStep);
    }
  }

  void Run(Micros time) {
    for (; time > 0 && wrong_.empty(); time -= kStep) {
      machines_.RunFor(kStep);
      now_ += kStep;
      for (int index = 0; index < size(); ++index) Supervise(index);
      if (after_step_) after_step_();
      for (const auto& [what, holds] : invariants_) {
        if (wrong_.empty() && !holds()) wrong_ = "it is not true that " + what;
      }
    }
  }

 private:
  static constexpr Micros kStep = 50 * kMillisecond;
  static constexpr Micros kLongestWait = 60 * kSecond;

  static MemberId IdOf(int index) { return {static_cast<uint64_t>(index) + 1}; }
  static std::string AddressOf(int index) {
    return absl::StrCat("m", index + 1, ":1");
  }

  void Change(const Indices& members, Wish wish) {
    wish.change_id = random_.Next() | 1;
    Await("a change is done", [&] {
      const int leader = LeaderOf(members);
      if (leader >= 0 &&
          consensus::StateOfChange(*machines_.CoreOf(leader), wish.change_id) ==
              consensus::ChangeState::kDone) {
        return true;
      }
      OfferChange(members, wish);
      return false;
    });
  }

  void Supervise(int index) {
    const consensus::CoreState* core = machines_.CoreOf(index);
    if (core == nullptr) return;
    if (core->RoleName() == "founding") {
      if (orders_foundings_) machines_.OrderFounding(index);
    } else if (!core->IsStopped() ||
               machines_.Restart(index, start::OperatorOrder::kNone)) {
      return;
    } else if (!core->hard_state().removed && !may_stop_.contains(index)) {
      wrong_ = absl::StrCat("the sound member at ", AddressOf(index),
                            " has stopped: ", core->stop_reason()->reason);
    }
  }

  Machines& machines_;
  SeededRandom& random_;
  consensus::Limits limits_;
  std::vector<Flags> flags_;
  std::set<int> may_stop_;
  std::vector<std::pair<std::string, std::function<bool()>>> invariants_;
  std::function<void()> after_step_;
  std::string wrong_;
  Micros now_ = 0;
  bool orders_foundings_ = true;
};

}  // namespace quorate::simulation

#endif  // QUORATE_TESTS_SIMULATION_COMMON_SITE_H_
