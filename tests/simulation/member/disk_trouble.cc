#include "tests/simulation/member/disk_trouble.h"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "coord/base/seeded_random.h"
#include "coord/consensus/membership/can_stop.h"
#include "coord/consensus/state/requests.h"
#include "coord/replica/replica.h"
#include "tests/simulation/member/ensemble.h"
#include "tests/simulation/member/ensemble_options.h"
#include "tests/simulation/member/steady_clients.h"

namespace quorate::simulation {
namespace {

EnsembleOptions TroubleOptions(uint64_t seed) {
  SeededRandom random(seed ^ 0x6469'736bU);
  EnsembleOptions options;
  options.seed = seed;
  options.founders = random.Below(3) == 0 ? 5 : 3;
  options.limits.stabilisation_ms = 1'000;
  options.member.log.segment_bytes = 256 << 10;
  replica::Options& replica = options.member.replica;
  replica.zookeeper_address = "0.0.0.0:2181";
  replica.core.retained_log_bytes = 1'000;
  replica.core.max_uncommitted_bytes = 20'000;
  replica.core.driver_reads_log = true;
  // A member that lags then needs a snapshot rather than the log.
  if (random.Below(2) == 0) replica.snapshot_log_bytes = 20'000;
  return options;
}

class TroubleRun {
 public:
  TroubleRun(uint64_t seed, bool sabotage)
      : ensemble_(TroubleOptions(seed)), sabotage_(sabotage) {
    ensemble_.Begin();
    clients_ = std::make_unique<SteadyClients>(ensemble_);
  }

  EnsembleViolations Play(DiskTrouble trouble) {
    Wait(5 * kSecond);
    const bool is_quiet = trouble == DiskTrouble::kHungVoter || world_.OneIn(4);
    for (int i = 0; i < 4; ++i) {
      clients_->Add(static_cast<int32_t>(world_.random.Between(4'000, 20'000)),
                    /*is_fenced=*/i % 2 == 0, /*writes=*/!is_quiet && i < 3);
    }
    Wait(world_.random.Between(2 * kSecond, 4 * kSecond));
    switch (trouble) {
      case DiskTrouble::kSharedStall:
        StallMajority();
        break;
      case DiskTrouble::kSlowTransfer:
        TransferOnSlowDisks();
        break;
      case DiskTrouble::kSlowFailover:
        FailOverOnSlowDisks();
        break;
      case DiskTrouble::kHungVoter:
        FollowAdviceBesideHungDisk();
        break;
      case DiskTrouble::kHungLeader:
        HangLeaderBeforeCatchUp();
        break;
    }
    Recover();
    return world_.violations;
  }

 private:
  static constexpr Micros kTurn = 50 * kMillisecond;
  static constexpr Micros kResumeBound = 10 * kSecond;

  void Wait(Micros time) {
    const Micros end = world_.now() + time;
    while (world_.now() < end && world_.violations.empty()) {
      world_.scheduler.RunUntil(world_.now() + kTurn);
      if (clients_act_) clients_->Act();
    }
  }

  // All members in random order, the leader last.
  std::vector<int> DrawOrder() {
    std::vector<int> order;
    const int leader = ensemble_.Leader();
    for (int i = 0; i < ensemble_.size(); ++i) {
      if (i == leader) continue;
      order.push_back(i);
      std::swap(order.back(), order[world_.random.Below(order.size())]);
    }
    if (leader >= 0) order.push_back(leader);
    return order;
  }
  size_t Minority() const { return static_cast<size_t>(ensemble_.size()) / 2; }
  int AnyMember() {
    return static_cast<int>(world_.random.Between(0, ensemble_.size() - 1));
  }

  void Hang(int member, bool reads_too) {
    ensemble_.member(member).disk_times().writes_hang = true;
    ensemble_.member(member).disk_times().reads_hang = reads_too;
  }
  void Slow(int member, Micros sync) {
    ensemble_.member(member).disk_times() = {sync * 3 / 4, sync};
  }
  void Kill(int member) {
    ensemble_.member(member).Crash(storage::CrashLoss::kEverything);
  }

  void ExpectWrite(Micros bound, const std::string& check) {
    clients_->ForgetProbes();
    const Micros end = world_.now() + bound;
    while (!clients_->HasProbeSucceeded() && world_.violations.empty()) {
      if (world_.now() >= end) {
        return world_.Report(check, absl::StrCat("no write has succeeded for ",
                                                 bound / kMillisecond, " ms"));
      }
      const int member = AnyMember();
      if (ensemble_.member(member).running()) clients_->SendProbe(member, 1);
      Wait(5 * kTurn);
    }
  }

  void StallMajority() {
    const size_t spared = world_.random.Below(Minority() + 1);
    const int first = AnyMember();
    for (int i = static_cast<int>(spared); i < ensemble_.size(); ++i) {
      Hang((first + i) % ensemble_.size(), world_.OneIn(2));
      Wait(world_.random.Between(0, 2) * kTurn);
    }
    clients_act_ = !sabotage_;
    Wait(world_.random.Between(sabotage_ ? 30 : 3, 60) * kSecond);
    clients_act_ = true;
  }

  void TransferOnSlowDisks() {
    const Micros sync = (5 * kMillisecond) << world_.random.Below(10);
    for (int i = 0; i < ensemble_.size(); ++i) Slow(i, sync);
    for (int round = 0; round < 3 && world_.violations.empty(); ++round) {
      ExpectWrite(kResumeBound + 10 * sync, "writes_resume");
      Wait(world_.random.Between(kSecond, 3 * kSecond) + 2 * sync);
      const std::vector<int> order = DrawOrder();
      const MemberId heir = ensemble_.member(order.front()).spec().id;
      ensemble_.member(order.back()).Feed([&](replica::Replica& replica) {
        if (!sabotage_) replica.TransferLeadership(heir).IgnoreError();
      });
      Wait(2 * kSecond + 10 * sync);
      if (world_.violations.empty() && ensemble_.Leader() != order.front()) {
        world_.Report("transfer",
                      absl::StrCat("the heir does not lead, with syncs of ",
                                   sync / kMillisecond, " ms"));
      }
    }
  }

  void FailOverOnSlowDisks() {
    const Micros sync = world_.random.Between(kSecond, 4 * kSecond);
    const bool are_all_slow = world_.OneIn(2);
    const std::vector<int> order = DrawOrder();
    for (const int member : order) {
      if (are_all_slow || world_.OneIn(2)) Slow(member, sync);
    }
    if (Minority() > 1 && world_.OneIn(2)) Hang(order.front(), world_.OneIn(2));
    Wait(world_.random.Between(0, 10 * kSecond));
    Kill(order.back());
    ExpectWrite(kResumeBound + 20 * sync, "writes_resume");
  }

  void FollowAdviceBesideHungDisk() {
    Hang(AnyMember(), world_.OneIn(2));
    Wait(world_.random.Between(5, 60) * kSecond);
    const bool removes = !sabotage_ && world_.OneIn(2);
    for (const int member : DrawOrder()) {
      const int leader = ensemble_.Leader();
      if (leader < 0 || !world_.violations.empty()) return;
      const MemberId id = ensemble_.member(member).spec().id;
      if (removes) {
        if (member == leader || !Remove(leader, id)) continue;
      } else if (sabotage_ || MayStop(leader, id)) {
        Kill(member);
      }
      Wait(kSecond);
      ExpectWrite(kResumeBound, "true_advice");
    }
  }

  bool MayStop(int leader, MemberId id) {
    const auto facts =
        consensus::AdmissionFactsOf(ensemble_.member(leader).replica().core());
    return facts.has_value() &&
           !consensus::CheckCanStop(id, *facts).has_value();
  }

  bool Remove(int leader, MemberId id) {
    consensus::MembershipChange change;
    change.change_id = id.value;
    change.expected_version = ensemble_.configuration().version();
    change.remove = {id};
    change.allow_fewer = true;
    bool is_accepted = false;
    ensemble_.member(leader).Feed([&](replica::Replica& replica) {
      is_accepted = replica.ChangeMembership(change).outcome ==
                    consensus::AdmissionDecision::Outcome::kAccepted;
    });
    return is_accepted;
  }

  void HangLeaderBeforeCatchUp() {
    const std::vector<int> order = DrawOrder();
    for (size_t i = 0; i < Minority(); ++i) Kill(order[i]);
    for (int i = 0; i < 100; ++i) {
      clients_->SendProbe(order.back(), 1'000);
      Wait(kTurn);
    }
    Hang(order.back(), /*reads_too=*/true);
    if (sabotage_) {
      for (const int member : order) Hang(member, /*reads_too=*/true);
    }
    for (size_t i = 0; i < Minority(); ++i) ensemble_.Revive(order[i]);
    // The others then need a member that lags for their quorum.
    ExpectWrite(kResumeBound, "writes_resume");
    Wait(world_.random.Between(0, 30 * kSecond));
    ExpectWrite(kResumeBound, "writes_resume");
  }

  // Each client has to show that it can still resume its session.
  void Recover() {
    for (int i = 0; i < ensemble_.size(); ++i) {
      ensemble_.member(i).disk_times() = {};
    }
    Wait(5 * kSecond);
    ExpectWrite(kResumeBound, "writes_resume");
    const Micros end = world_.now() + 2 * kResumeBound;
    while (!clients_->AreAllConnected() && world_.violations.empty()) {
      if (world_.now() >= end) {
        return world_.Report("keeps_session", "a client cannot resume");
      }
      Wait(kTurn);
    }
  }

  Ensemble ensemble_;
  EnsembleWorld& world_ = ensemble_.world();
  const bool sabotage_;
  std::unique_ptr<SteadyClients> clients_;
  bool clients_act_ = true;
};

}  // namespace

EnsembleViolations RunDiskTrouble(DiskTrouble trouble, uint64_t seed,
                                  bool sabotage) {
  return std::make_unique<TroubleRun>(seed, sabotage)->Play(trouble);
}

}  // namespace quorate::simulation
