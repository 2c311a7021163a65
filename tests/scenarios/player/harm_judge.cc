#include "tests/scenarios/player/harm_judge.h"

#include <algorithm>
#include <utility>

#include "coord/consensus/state/core_state.h"
#include "tests/scenarios/player/trial_write.h"

namespace quorate::scenarios {
namespace {

using consensus::Configuration;
using consensus::CoreState;
using simulation::Micros;

// An ordinary election, even with split votes, takes fewer timeouts than this.
constexpr int kTimeoutsOfAnOutage = 6;

// A fault may take a while to show, so a long wait needs further trial writes.
constexpr Micros kTrialInterval = simulation::kSecond;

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

HarmJudge::HarmJudge(simulation::Cluster& cluster,
                     const simulation::ClusterOptions& options)
    : cluster_(cluster),
      write_timeout_(std::max(simulation::kSecond,
                              kTimeoutsOfAnOutage * options.core.election_ms *
                                  simulation::kMillisecond)) {}

void HarmJudge::OnWrite(int member, const std::string& text,
                        consensus::Zxid zxid) {
  if (!zxid.IsNone()) pending_[member][zxid] = clients_.writes.size();
  clients_.writes.push_back({cluster_.now(), text});
  // A client that insists on a deposed leader has only itself to blame.
  if (!zxid.IsNone() && member == cluster_.Leader() && IsOfService(member))
    observed_.NoteAttempt(cluster_.now());
}

void HarmJudge::OnApply(int member, const AppliedState& before,
                        const consensus::Record& record) {
  AppliedState after = before;
  after.Apply(record);
  histories_.Extend(before, after);
  const auto pending = pending_[member].extract(record.zxid);
  if (pending.empty()) return;
  clients_.writes[pending.mapped()].acknowledged_at = cluster_.now();
  if (IsOfService(member)) observed_.NoteAcknowledgement(cluster_.now());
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
  bool is_led = false;
  for (int i = 0; i < cluster_.size(); ++i) {
    if (!cluster_.IsUp(i)) continue;
    const CoreState& core = cluster_.core(i);
    // A new process cannot answer the clients of the previous one.
    if (core.now_ms() == 0) pending_.erase(i);
    const auto* leader = core.As<consensus::Leader>();
    if (leader == nullptr || AppliedBy(i).zxid < leader->newleader) continue;
    leaders.push_back(i);
    if (!IsOfService(i)) continue;
    served_ = core.configurations().Newest().configuration;
    is_led = true;
  }
  observed_.NoteLeader(cluster_.now(), is_led);
  if (!histories_.HasForked()) return;
  JudgeSplit(leaders);
  JudgeLosses(leaders);
}

bool HarmJudge::IsOfService(int member) const {
  return served_ == nullptr ||
         IsSameService(*served_, cluster_.core(member).configuration());
}

void HarmJudge::TryWrite() {
  // The wait for the first leader is no outage, unless the script ends in it.
  if (served_ != nullptr) JudgeAvailability();
}

void HarmJudge::TryWriteIfDue() {
  if (cluster_.now() >= next_trial_) TryWrite();
}

void HarmJudge::BeforeRepair() {
  JudgeAvailability();
  repair_cut_outage_short_ =
      is_unavailable_ &&
      cluster_.now() - clients_.outages.back().begin < write_timeout_;
}

void HarmJudge::JudgeAvailability() {
  const Micros now = cluster_.now();
  next_trial_ = now + kTrialInterval;
  const std::optional<Micros> time = TimeOfTrialWrite(
      cluster_, write_timeout_, [this](int i) { return IsOfService(i); });
  std::vector<Outage>& outages = clients_.outages;
  if (is_unavailable_) {
    outages.back().end = now + time.value_or(0);
  } else if (!time && (outages.empty() || outages.back().end < now)) {
    outages.push_back({now, now});
  }
  is_unavailable_ = !time;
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

ClientExperience HarmJudge::SoFar() const {
  ClientExperience clients = clients_;
  if (is_unavailable_) {
    Outage& last = clients.outages.back();
    last.end = cluster_.now();
    // Its trial writes have all looked beyond this moment.
    if (last.end - last.begin < write_timeout_) clients.outages.pop_back();
  }
  observed_.AddTo(clients.outages);
  return clients;
}

ClientExperience HarmJudge::Finish(bool is_healed) {
  if (is_healed) JudgeAvailability();
  if (!clients_.outages.empty()) {
    Outage& last = clients_.outages.back();
    if (is_unavailable_ || last.end > cluster_.now()) last.end = cluster_.now();
    last.is_permanent = is_healed && is_unavailable_;
    last.is_cut_short = is_healed && repair_cut_outage_short_;
  }
  observed_.AddTo(clients_.outages);
  return std::move(clients_);
}

}  // namespace quorate::scenarios
