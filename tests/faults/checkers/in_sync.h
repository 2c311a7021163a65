// Checks that all replicas return to the in-sync set once the faults have
// ended. Two of three replicas are enough to serve, so producers and consumers
// would not notice one that stays out.

#ifndef QUORATE_TESTS_FAULTS_CHECKERS_IN_SYNC_H_
#define QUORATE_TESTS_FAULTS_CHECKERS_IN_SYNC_H_

#include <cstdint>
#include <string>
#include <vector>

#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/verdict.h"

namespace quorate::faults {

// A partition as one broker describes it.
struct InSyncSet {
  int asked_broker = 0;
  std::string topic = {};
  int32_t partition = 0;
  std::vector<int32_t> replicas = {};  // empty if the broker has not said
  std::vector<int32_t> in_sync = {};
};

// `sets` are the last answers of the call `wait`, which began after the faults
// had ended. This is a check of timing.
Verdict CheckInSync(const Call& wait, const std::vector<InSyncSet>& sets);

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_CHECKERS_IN_SYNC_H_
