#include "tests/faults/run/reign_watcher.h"

#include <algorithm>
#include <cstdint>
#include <mutex>
#include <vector>

#include "tests/faults/checkers/call.h"
#include "tests/faults/links/node.h"
#include "tests/faults/report/facts.h"
#include "tests/faults/site/site.h"
#include "tests/faults/workloads/clock.h"

namespace quorate::faults {
namespace {

constexpr double kLooksPerSecond = 3;

}  // namespace

ReignWatcher::ReignWatcher(const Site& site, Micros began)
    : site_(site), began_(began) {
  Look();
  thread_.Add(kLooksPerSecond, [this] { Look(); });
}

void ReignWatcher::Look() {
  for (const Node member : site_.Members()) {
    if (site_.StateOf(member) != NodeState::kRunning) continue;
    const auto status = site_.LookAtMember(member);
    if (!status.ok()) continue;
    const std::lock_guard<std::mutex> lock(mutex_);
    const int64_t now_ms = (Now() - began_) / 1'000;
    joint_periods_.Add(*status, now_ms);
    if (status->role() != "leader") continue;
    // A joint configuration may be truncated, and then it was no change.
    if (!status->joint()) {
      version_ = std::max(version_, status->configuration_version());
    }
    // Whoever was deposed and does not know yet has an older epoch.
    if (reigns_.empty() || reigns_.back().epoch < status->epoch()) {
      reigns_.push_back({.from_ms = now_ms,
                         .epoch = status->epoch(),
                         .leader = status->member_id()});
    }
    if (reigns_.back().epoch == status->epoch()) reigns_.back().to_ms = now_ms;
  }
}

std::vector<Reign> ReignWatcher::TakeReigns() {
  const std::lock_guard<std::mutex> lock(mutex_);
  std::vector<Reign> reigns = reigns_;
  if (!reigns.empty()) reigns_ = {reigns.back()};
  return reigns;
}

std::vector<JointPeriod> ReignWatcher::TakeJointPeriods() {
  const std::lock_guard<std::mutex> lock(mutex_);
  return joint_periods_.Take();
}

uint64_t ReignWatcher::configuration_version() const {
  const std::lock_guard<std::mutex> lock(mutex_);
  return version_;
}

}  // namespace quorate::faults
