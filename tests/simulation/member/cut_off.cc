#include "tests/simulation/member/cut_off.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <iterator>
#include <memory>
#include <string>
#include <vector>

#include "coord/base/seeded_random.h"
#include "tests/simulation/common/draw.h"
#include "tests/simulation/member/checks/checks.h"
#include "tests/simulation/member/checks/replay.h"
#include "tests/simulation/member/ensemble.h"

namespace quorate::simulation {
namespace {

class CutOffRun {
 public:
  explicit CutOffRun(const EnsembleOptions& options) : ensemble_(options) {}

  EnsembleViolations Play(CutOff kind, Stall stall) {
    ensemble_.Begin();
    for (const auto& client : ensemble_.clients()) client->Calm();
    if (!Await("all clients to connect", [this] { return AreAllSettled(); })) {
      return world_.violations;
    }
    if (stall == Stall::kEarlier) StallEveryLeader();
    // The cut falls anywhere between two heartbeats, and between two pings.
    world_.scheduler.RunUntil(world_.now() +
                              world_.random.Between(kSecond, 5 * kSecond));
    if (!Await("all clients to connect", [this] { return AreAllSettled(); })) {
      return world_.violations;
    }
    const int leader = ensemble_.Leader();
    const std::vector<int> minority = Minority(kind, leader);
    if (stall == Stall::kDuringCut) {
      CutDuringStall(kind, minority);
    } else {
      Cut(kind, minority);
    }
    Await("all sessions to expire", [&] { return HaveAllExpired(minority); });
    // A member that is cut off might answer its clients even now.
    world_.scheduler.RunUntil(world_.now() + 2 * kSecond);
    CheckClientsExpireFirst(world_.history,
                            ReplayHistory(world_.history, nullptr),
                            world_.violations);
    return world_.violations;
  }

 private:
  bool Await(const std::string& what, const std::function<bool()>& is_done) {
    const Micros end = world_.now() + ensemble_.options().liveness_bound;
    while (!is_done()) {
      if (world_.now() >= end) {
        world_.Report("liveness", "waited in vain for " + what);
        return false;
      }
      world_.scheduler.RunUntil(world_.now() + 100 * kMillisecond);
    }
    return true;
  }

  bool AreAllSettled() {
    return ensemble_.Leader() >= 0 &&
           std::ranges::all_of(ensemble_.clients(), &SimClient::IsSettled);
  }

  bool HaveAllExpired(const std::vector<int>& minority) {
    const int leader = ensemble_.Leader();
    return leader >= 0 && std::ranges::count(minority, leader) == 0 &&
           ensemble_.member(leader)
               .replica()
               .state()
               .sessions()
               .sessions()
               .empty();
  }

  std::vector<int> Minority(CutOff kind, int leader) const {
    if (kind == CutOff::kLeader) return {leader};
    const int first = kind == CutOff::kLeaderAndFollower ? leader : leader + 1;
    std::vector<int> minority(static_cast<size_t>(ensemble_.size() / 2));
    int next = first;
    for (int& member : minority) member = next++ % ensemble_.size();
    return minority;
  }

  void Wait(int64_t least_ms, int64_t most_ms) {
    world_.scheduler.RunUntil(
        world_.now() + world_.random.Between(least_ms, most_ms) * kMillisecond);
  }

  // A member raises its election timeout if a peer that seemed dead returns.
  void StallEveryLeader() {
    const int64_t election_ms =
        ensemble_.options().member.replica.core.election_ms;
    for (int64_t factor = 2; factor <= 5; ++factor) {
      if (!Await("a leader", [this] { return ensemble_.Leader() >= 0; }))
        return;
      WholeMember& member = ensemble_.member(ensemble_.Leader());
      member.Pause();
      Wait(election_ms, factor * election_ms);
      member.Resume();
      Wait(election_ms, 2 * election_ms);
    }
  }

  void CutDuringStall(CutOff kind, const std::vector<int>& minority) {
    WholeMember& member = ensemble_.member(minority.front());
    member.Pause();
    Wait(0, 500);
    Cut(kind, minority);
    Wait(100, 3'000);
    member.Resume();
  }

  void Cut(CutOff kind, const std::vector<int>& minority) {
    for (int outside = 0; outside < ensemble_.size(); ++outside) {
      if (std::ranges::count(minority, outside) > 0) continue;
      for (const int inside : minority) {
        if (kind != CutOff::kFollowersDeaf)
          ensemble_.peers().Cut(inside, outside);
        if (kind != CutOff::kFollowersUnheard)
          ensemble_.peers().Cut(outside, inside);
      }
      for (size_t client = 0; client < ensemble_.clients().size(); ++client) {
        ensemble_.wire().Cut(static_cast<int>(client), outside);
      }
    }
  }

  Ensemble ensemble_;
  EnsembleWorld& world_ = ensemble_.world();
};

}  // namespace

EnsembleOptions DrawCutOffOptions(uint64_t seed) {
  SeededRandom random(seed ^ 0x6375'746f'6666U);
  EnsembleOptions options;
  options.seed = seed;
  options.founders = Sometimes(random, 50, 3, 5);
  options.liveness_bound = 120 * kSecond;
  options.member.log.segment_bytes = 64 << 10;
  replica::Options& replica = options.member.replica;
  replica.zookeeper_address = "0.0.0.0:2181";
  const int64_t heartbeats_ms[] = {100, 250, 500, 1'000, 2'000};
  consensus::Options& core = replica.core;
  core.heartbeat_ms = heartbeats_ms[random.Below(std::size(heartbeats_ms))];
  core.election_ms = core.heartbeat_ms * random.Between(3, 5);
  options.limits.contact_ms = Sometimes<int64_t>(
      random, 75, core.heartbeat_ms * 5 / 2, options.limits.contact_ms);
  options.limits.dead_ms =
      std::max(options.limits.dead_ms, options.limits.contact_ms);
  const int32_t sessions_ms[] = {replica.min_session_ms, 1'500, 3'000, 10'000};
  for (int i = 0; i < 8; ++i) {
    options.clients.push_back(
        {.min_think = 5 * kMillisecond,
         .max_think = 20 * kMillisecond,
         .session_ms = sessions_ms[random.Below(std::size(sessions_ms))],
         .at_most_once = i % 4 == 0});
  }
  return options;
}

EnsembleViolations RunCutOff(CutOff kind, const EnsembleOptions& options,
                             Stall stall) {
  return std::make_unique<CutOffRun>(options)->Play(kind, stall);
}

}  // namespace quorate::simulation
