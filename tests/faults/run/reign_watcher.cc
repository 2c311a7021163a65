#include "tests/faults/run/reign_watcher.h"

#include <algorithm>
#include <cstdint>
#include <mutex>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "coord/client/admin.h"
#include "proto/coord/v1/admin.pb.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/links/node.h"
#include "tests/faults/report/facts.h"
#include "tests/faults/site/site.h"
#include "tests/faults/workloads/clock.h"

namespace quorate::faults {
namespace {

constexpr double kLooksPerSecond = 3;
constexpr int64_t kConfigurationTimeoutMs = 1'000;

// Asks for the member's own configuration, which its leader may not share.
absl::StatusOr<coord::v1::MembersResponse> ConfigurationAt(const Site& site,
                                                           Node member) {
  const std::string address = site.DirectAddressOf(member);
  const auto admin =
      client::AdminClient::Create({.endpoints = {address},
                                   .timeout_ms = kConfigurationTimeoutMs,
                                   .tls = site.ClientTls()});
  if (!admin.ok()) return admin.status();
  return (*admin)->MembersAt(address);
}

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
    Record(*status);
    if (!status->joint()) continue;
    const auto members = ConfigurationAt(site_, member);
    if (!members.ok()) continue;
    const std::lock_guard<std::mutex> lock(mutex_);
    joint_periods_.AddVoters(status->member_id(), *members);
  }
}

void ReignWatcher::Record(const coord::v1::StatusResponse& status) {
  const std::lock_guard<std::mutex> lock(mutex_);
  const int64_t now_ms = (Now() - began_) / 1'000;
  joint_periods_.Add(status, now_ms);
  leader_periods_.Add(status, now_ms);
  // A joint configuration may be truncated, and then it was no change.
  if (status.role() == "leader" && !status.joint()) {
    version_ = std::max(version_, status.configuration_version());
  }
}

std::vector<Reign> ReignWatcher::TakeReigns() {
  const std::lock_guard<std::mutex> lock(mutex_);
  return leader_periods_.TakeReigns();
}

std::vector<Reign> ReignWatcher::TakeLeaderPeriods() {
  const std::lock_guard<std::mutex> lock(mutex_);
  return leader_periods_.TakeAll();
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
