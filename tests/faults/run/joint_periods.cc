#include "tests/faults/run/joint_periods.h"

#include <cstdint>
#include <utility>
#include <vector>

#include "proto/coord/v1/admin.pb.h"
#include "tests/faults/report/facts.h"

namespace quorate::faults {

void JointPeriods::Add(const coord::v1::StatusResponse& status,
                       int64_t now_ms) {
  const uint64_t member = status.member_id();
  if (!status.joint()) {
    open_.erase(member);
    return;
  }
  const uint64_t version = status.configuration_version();
  if (!open_.contains(member) || periods_[open_[member]].version != version) {
    open_[member] = periods_.size();
    periods_.push_back(
        {.member = member, .version = version, .from_ms = now_ms});
  }
  periods_[open_[member]].to_ms = now_ms;
}

void JointPeriods::AddVoters(uint64_t member,
                             const coord::v1::MembersResponse& members) {
  if (!open_.contains(member) || !members.joint()) return;
  JointPeriod& period = periods_[open_[member]];
  if (period.version != members.configuration_version()) return;
  period.old_voters.clear();
  period.new_voters.clear();
  for (const coord::v1::MemberInfo& each : members.members()) {
    if (each.outgoing_voter()) period.old_voters.push_back(each.id());
    if (each.voter()) period.new_voters.push_back(each.id());
  }
}

std::vector<JointPeriod> JointPeriods::Take() {
  open_.clear();
  return std::exchange(periods_, {});
}

}  // namespace quorate::faults
