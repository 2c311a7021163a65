#include "tests/scenarios/harm_judge.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "coord/base/ids.h"
#include "coord/consensus/guard.h"
#include "coord/consensus/state/core_state.h"

namespace quorate::scenarios {
namespace {

using consensus::Configuration;
using consensus::CoreState;
using simulation::Micros;

// An ordinary election, even with split votes, takes fewer timeouts than this.
constexpr int kTimeoutsOfAnOutage = 6;

// Clients cannot tell two ensembles apart that claim the same member. Other
// ensembles are independent, and may each have a leader.
bool IsSameService(const Configuration& a, const Configuration& b) {
  return a.ensemble() == b.ensemble() ||
         std::ranges::any_of(a.members(), [&](const consensus::Member& member) {
           const consensus::Member* other = b.Find(member.id);
           return other != nullptr && other->address == member.address;
         });
}

}  // namespace

HarmJudge::HarmJudge(const simulation::Cluster& cluster,
                     const simulation::ClusterOptions& options)
    : cluster_(cluster),
      shortest_outage_(std::max(simulation::kSecond,
                                kTimeoutsOfAnOutage * options.core.election_ms *
                                    simulation::kMillisecond)) {}

void HarmJudge::OnWrite(int member, const std::string& text,
                        consensus::Zxid zxid) {
  if (!zxid.IsNone()) pending_[member][zxid] = clients_.writes.size();
  clients_.writes.push_back({cluster_.now(), text});
}

void HarmJudge::OnApply(int member, const AppliedState& before,
                        const consensus::Record& record) {
  AppliedState after = before;
  after.Apply(record);
  histories_.Extend(before, after);
  const auto pending = pending_[member].extract(record.zxid);
  if (pending.empty()) return;
  clients_.writes[pending.mapped()].acknowledged_at = cluster_.now();
  acknowledgements_.push_back(
      {pending.mapped(), cluster_.now(), after,
       cluster_.core(member).configurations().Newest().configuration});
}

void HarmJudge::OnRead(int member, Micros began) {
  const auto is_missed = [&](const Acknowledgement& write) {
    return write.at <= began &&
           IsSameService(*write.configuration,
                         cluster_.core(member).configuration()) &&
           !histories_.Includes(AppliedBy(member), write.state);
  };
  if (std::ranges::any_of(acknowledgements_, is_missed)) {
    clients_.stale_reads.push_back(cluster_.now());
  }
}

void HarmJudge::OnLocalRead(const std::string& client, int member) {
  AppliedState& seen = seen_by_client_[client];
  const auto is_forgotten = [&](const Acknowledgement& write) {
    return histories_.Includes(seen, write.state) &&
           !histories_.Includes(AppliedBy(member), write.state);
  };
  if (std::ranges::any_of(acknowledgements_, is_forgotten)) {
    clients_.stale_reads.push_back(cluster_.now());
  } else {
    seen = AppliedBy(member);
  }
}

void HarmJudge::Sample() {
  std::vector<int> leaders;  // those that have committed in their own epoch
  for (int i = 0; i < cluster_.size(); ++i) {
    if (!cluster_.IsUp(i)) continue;
    const CoreState& core = cluster_.core(i);
    // A new process cannot answer the clients of the previous one.
    if (core.now_ms() == 0) pending_.erase(i);
    const auto* leader = core.As<consensus::Leader>();
    if (leader != nullptr && AppliedBy(i).zxid >= leader->newleader)
      leaders.push_back(i);
  }
  JudgeAvailability(leaders);
  if (!histories_.HasForked()) return;
  JudgeSplit(leaders);
  JudgeLosses(leaders);
}

bool HarmJudge::IsAwake(int member) const {
  return cluster_.IsUp(member) && !cluster_.member(member).paused() &&
         !cluster_.core(member).IsStopped();
}

bool HarmJudge::ReachesQuorum(int member, Voters counted) const {
  if (!IsAwake(member)) return false;
  const CoreState& core = cluster_.core(member);
  const simulation::Network& network = cluster_.network();
  const auto would_store = [&](MemberId id) -> uint64_t {
    for (int i = 0; i < cluster_.size(); ++i) {
      const simulation::SimMember& voter = cluster_.member(i);
      if (voter.spec().id == id && IsAwake(i) && !voter.disk_full() &&
          voter.ensemble() == core.hard_state().ensemble &&
          (counted == Voters::kAny || voter.core().leader() == core.key().id) &&
          (i == member ||
           !(network.IsCut(member, i) || network.IsCut(i, member)))) {
        return 1;
      }
    }
    return 0;
  };
  return core.Effective().QuorumNumber(
             would_store, consensus::Guard::kQuorumOfBothInCommit) > 0;
}

bool HarmJudge::CanElect() const {
  for (int i = 0; i < cluster_.size(); ++i) {
    if (ReachesQuorum(i, Voters::kAny) &&
        IsSameService(*served_, cluster_.core(i).configuration())) {
      return true;
    }
  }
  return false;
}

void HarmJudge::JudgeAvailability(const std::vector<int>& leaders) {
  // A loss that takes no time, as in a restart, costs only an election.
  outage_lacked_quorum_ |=
      lacked_quorum_at_ && *lacked_quorum_at_ < cluster_.now();
  lacked_quorum_at_.reset();
  bool is_available = false;
  for (const int leader : leaders) {
    const CoreState& core = cluster_.core(leader);
    if (served_ != nullptr && !IsSameService(*served_, core.configuration()))
      continue;
    served_ = core.configurations().Newest().configuration;
    const bool has_committed =
        std::exchange(last_commit_[leader], core.commit()) != core.commit();
    const bool is_idle = core.commit() == core.log().last();
    is_available |=
        has_committed || (is_idle && ReachesQuorum(leader, Voters::kFollowing));
  }
  if (is_available) {
    EndOutage(/*is_permanent=*/false);
  } else if (served_ != nullptr) {
    if (!unavailable_since_) unavailable_since_ = cluster_.now();
    if (!CanElect()) lacked_quorum_at_ = cluster_.now();
  }
}

void HarmJudge::EndOutage(bool is_permanent) {
  const std::optional<Micros> begin = std::exchange(unavailable_since_, {});
  const bool lacked_quorum = std::exchange(outage_lacked_quorum_, false);
  if (begin && (is_permanent || lacked_quorum ||
                cluster_.now() - *begin >= shortest_outage_)) {
    clients_.outages.push_back({*begin, cluster_.now(), is_permanent});
  }
}

void HarmJudge::JudgeSplit(const std::vector<int>& leaders) {
  const bool was_split = std::exchange(is_split_, false);
  if (was_split) clients_.splits.back().end = cluster_.now();
  for (const int first : leaders) {
    for (const int second : leaders) {
      const CoreState& a = cluster_.core(first);
      const CoreState& b = cluster_.core(second);
      is_split_ = a.epoch() <= b.epoch() &&
                  IsSameService(a.configuration(), b.configuration()) &&
                  histories_.Diverge(AppliedBy(first), AppliedBy(second));
      if (!is_split_) continue;
      if (!was_split) {
        clients_.splits.push_back(
            {cluster_.now(), cluster_.now(), first, second});
      }
      return;
    }
  }
}

// A deposed leader that merely lags behind a write has not lost it.
void HarmJudge::JudgeLosses(const std::vector<int>& leaders) {
  for (const Acknowledgement& write : acknowledgements_) {
    bool is_kept = false;
    bool is_bypassed = false;
    for (const int leader : leaders) {
      if (!IsSameService(*write.configuration,
                         cluster_.core(leader).configuration()))
        continue;
      is_kept |= histories_.Includes(AppliedBy(leader), write.state);
      is_bypassed |= histories_.Diverge(AppliedBy(leader), write.state);
    }
    std::optional<Micros>& lost_at = clients_.writes[write.write].lost_at;
    if (is_kept) {
      lost_at.reset();
    } else if (is_bypassed && !lost_at) {
      lost_at = cluster_.now();
    }
  }
}

ClientExperience HarmJudge::Finish(bool is_healed) {
  // The wait for the first leader is no outage, unless it never ends.
  if (served_ == nullptr && is_healed) unavailable_since_ = 0;
  EndOutage(/*is_permanent=*/is_healed);
  return std::move(clients_);
}

}  // namespace quorate::scenarios
