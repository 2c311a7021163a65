#include "tests/scenarios/player/observed_outages.h"

#include <algorithm>
#include <utility>

namespace quorate::scenarios {

void ObservedOutages::NoteLeader(Micros now, bool has_leader) {
  const bool had_leader = std::exchange(has_leader_, has_leader);
  if (!leaderless_ && !has_leader) return;
  if (!leaderless_ || (had_leader && now > leaderless_->end))
    leaderless_ = Outage{now, now};
  leaderless_->end = now;
  NoteIfLong(*leaderless_);
}

void ObservedOutages::NoteAttempt(Micros now) {
  if (!attempts_ || now - attempts_->end >= timeout_)
    attempts_ = Outage{now, now};
  attempts_->end = now;
  NoteIfLong(*attempts_);
}

void ObservedOutages::NoteAcknowledgement(Micros now) {
  NoteLeader(now, has_leader_);
  leaderless_ = Outage{now, now};
  attempts_.reset();
}

void ObservedOutages::NoteIfLong(const Outage& period) {
  if (period.end - period.begin < timeout_) return;
  if (!found_.empty() && found_.back().begin == period.begin) found_.pop_back();
  found_.push_back(period);
}

void ObservedOutages::AddTo(std::vector<Outage>& outages) const {
  std::vector<Outage> all = std::exchange(outages, {});
  all.insert(all.end(), found_.begin(), found_.end());
  std::ranges::stable_sort(all, {}, &Outage::begin);
  for (const Outage& next : all) {
    if (outages.empty() || outages.back().end < next.begin) {
      outages.push_back(next);
      continue;
    }
    outages.back().end = std::max(outages.back().end, next.end);
    outages.back().is_permanent |= next.is_permanent;
  }
}

}  // namespace quorate::scenarios
