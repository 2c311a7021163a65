// LeaderPeriods: turns samples of the members' status into the periods in which
// each of them was the leader. Not thread-safe.

#ifndef QUORATE_TESTS_FAULTS_RUN_LEADER_PERIODS_H_
#define QUORATE_TESTS_FAULTS_RUN_LEADER_PERIODS_H_

#include <cstdint>
#include <vector>

#include "proto/coord/v1/admin.pb.h"
#include "tests/faults/report/facts.h"

namespace quorate::faults {

class LeaderPeriods {
 public:
  void Add(const coord::v1::StatusResponse& status, int64_t now_ms);

  // Each of these returns the periods since its last call, in the order of
  // their beginnings. The one that was seen last continues into the next call.
  //
  // The periods of all leaders. They overlap while an old leader stays in
  // office beside its successor.
  std::vector<Reign> TakeAll();
  // Only the leader of the highest epoch so far, so these never overlap.
  std::vector<Reign> TakeReigns();

 private:
  std::vector<Reign> all_;
  std::vector<Reign> reigns_;
};

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_RUN_LEADER_PERIODS_H_
