// Checks that no two brokers are the controller in one epoch, by their metrics.
//
// A broker reports the epoch of its newest image, which is not always the epoch
// in which it was elected. During a failover, the old and the new controller
// can therefore report the same epoch for a moment. An overlap is a violation
// only if it lasts both for a time and for a number of polls. Brokers that
// answer so many polls have had the processor time to resign, so a busy machine
// is no excuse.

#ifndef QUORATE_TESTS_FAULTS_CHECKERS_CONTROLLERS_H_
#define QUORATE_TESTS_FAULTS_CHECKERS_CONTROLLERS_H_

#include <cstdint>
#include <vector>

#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/verdict.h"

namespace quorate::faults {

inline constexpr Micros kMaxOverlapTime = 10'000'000;
inline constexpr int kMaxOverlapPolls = 20;

// A broker that has reported that it is the controller.
struct ControllerClaim {
  int broker = 0;
  int64_t epoch = 0;
};

// One pass over the metrics of all brokers.
struct ControllerPoll {
  Call call = {};
  std::vector<ControllerClaim> claims = {};
};

// Whether two brokers have claimed the same epoch.
bool HasOverlap(const ControllerPoll& poll);

// `polls` are in the order of time. If none shows a controller, nothing is
// proven.
Verdict CheckControllers(const std::vector<ControllerPoll>& polls);

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_CHECKERS_CONTROLLERS_H_
