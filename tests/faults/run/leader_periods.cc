#include "tests/faults/run/leader_periods.h"

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "proto/coord/v1/admin.pb.h"
#include "tests/faults/report/facts.h"

namespace quorate::faults {
namespace {

// Returns all periods, and leaves only the one that was seen last.
std::vector<Reign> TakeAndKeepLatest(std::vector<Reign>& periods) {
  if (periods.empty()) return {};
  const Reign latest = std::ranges::max(periods, {}, [](const Reign& period) {
    return std::pair(period.to_ms, period.epoch);
  });
  return std::exchange(periods, {latest});
}

}  // namespace

void LeaderPeriods::Add(const coord::v1::StatusResponse& status,
                        int64_t now_ms) {
  if (status.role() != "leader") return;
  const Reign sample = {.from_ms = now_ms,
                        .epoch = status.epoch(),
                        .leader = status.member_id(),
                        .to_ms = now_ms};
  const auto known = std::ranges::find_if(all_, [&](const Reign& period) {
    return period.epoch == sample.epoch && period.leader == sample.leader;
  });
  if (known == all_.end()) {
    all_.push_back(sample);
  } else {
    known->to_ms = now_ms;
  }
  if (reigns_.empty() || reigns_.back().epoch < sample.epoch) {
    reigns_.push_back(sample);
  } else if (reigns_.back().epoch == sample.epoch) {
    reigns_.back().to_ms = now_ms;
  }
}

std::vector<Reign> LeaderPeriods::TakeAll() { return TakeAndKeepLatest(all_); }

std::vector<Reign> LeaderPeriods::TakeReigns() {
  return TakeAndKeepLatest(reigns_);
}

}  // namespace quorate::faults
