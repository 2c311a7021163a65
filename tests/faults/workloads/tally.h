// Tally: how long the operations of a workload took, and how they ended; for
// the report alone. Thread-safe.

#ifndef QUORATE_TESTS_FAULTS_WORKLOADS_TALLY_H_
#define QUORATE_TESTS_FAULTS_WORKLOADS_TALLY_H_

#include <atomic>
#include <cstdint>
#include <mutex>
#include <vector>

#include "tests/faults/checkers/call.h"

namespace quorate::faults {

class Tally {
 public:
  struct Sample {
    Micros called = 0;
    Micros took = 0;
    Outcome outcome = Outcome::kOk;
  };

  // `returned`: when the client went on, whatever it had been told.
  void Add(Micros called, Micros returned, Outcome outcome) {
    const std::lock_guard<std::mutex> lock(mutex_);
    samples_.push_back({called, returned - called, outcome});
  }
  // In the order in which they ended.
  std::vector<Sample> samples() const {
    const std::lock_guard<std::mutex> lock(mutex_);
    return samples_;
  }

  // A ZooKeeper session has continued on another member.
  void AddMove() { ++moves_; }
  int64_t moves() const { return moves_; }

 private:
  std::atomic<int64_t> moves_ = 0;
  mutable std::mutex mutex_;
  std::vector<Sample> samples_;
};

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_WORKLOADS_TALLY_H_
