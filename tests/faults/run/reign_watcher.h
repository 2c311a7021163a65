// ReignWatcher: asks all members, again and again, who leads, and whether their
// configuration is joint. It has a thread of its own, and looks past all links.

#ifndef QUORATE_TESTS_FAULTS_RUN_REIGN_WATCHER_H_
#define QUORATE_TESTS_FAULTS_RUN_REIGN_WATCHER_H_

#include <cstdint>
#include <mutex>
#include <vector>

#include "proto/coord/v1/admin.pb.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/report/facts.h"
#include "tests/faults/run/joint_periods.h"
#include "tests/faults/run/leader_periods.h"
#include "tests/faults/site/site.h"
#include "tests/faults/workloads/clients.h"

namespace quorate::faults {

class ReignWatcher {
 public:
  // Has looked once when it returns. `site` must outlive it. `began`: when the
  // run did.
  ReignWatcher(const Site& site, Micros began);

  // Those of a round that ends now; the last one goes on into the next.
  std::vector<Reign> TakeReigns();
  // The same, but with the old leaders that stayed beside their successors.
  std::vector<Reign> TakeLeaderPeriods();
  // Most joint configurations are too short to be seen.
  std::vector<JointPeriod> TakeJointPeriods();
  // Of the newest configuration that a leader had; 0: none was seen.
  uint64_t configuration_version() const;

 private:
  void Look();
  void Record(const coord::v1::StatusResponse& status);

  const Site& site_;
  const Micros began_;
  mutable std::mutex mutex_;
  LeaderPeriods leader_periods_;
  JointPeriods joint_periods_;
  uint64_t version_ = 0;
  Clients thread_;
};

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_RUN_REIGN_WATCHER_H_
