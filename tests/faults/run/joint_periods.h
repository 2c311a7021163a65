// JointPeriods: turns samples of the members' status into the periods in which
// each of them had a joint configuration. Not thread-safe.

#ifndef QUORATE_TESTS_FAULTS_RUN_JOINT_PERIODS_H_
#define QUORATE_TESTS_FAULTS_RUN_JOINT_PERIODS_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

#include "proto/coord/v1/admin.pb.h"
#include "tests/faults/report/facts.h"

namespace quorate::faults {

class JointPeriods {
 public:
  void Add(const coord::v1::StatusResponse& status, int64_t now_ms);
  // Names the voters of the member's current period. Ignores `members` if the
  // member has gone on to another configuration since its last sample.
  void AddVoters(uint64_t member, const coord::v1::MembersResponse& members);
  // Returns the periods since the last call, in the order of their beginnings.
  std::vector<JointPeriod> Take();

 private:
  std::vector<JointPeriod> periods_;
  // For each member whose last sample was joint, the index of that period.
  std::map<uint64_t, size_t> open_;
};

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_RUN_JOINT_PERIODS_H_
