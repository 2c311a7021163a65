// ProcessorProbe: measures how much of a processor the test itself gets.
//
// Twice a second, a thread of its own does a fixed amount of work and notes
// when it is done. It asks no server, so a hung ensemble does not slow it down.
// Thread-safe.

#ifndef QUORATE_TESTS_FAULTS_RUN_PROCESSOR_PROBE_H_
#define QUORATE_TESTS_FAULTS_RUN_PROCESSOR_PROBE_H_

#include <mutex>
#include <vector>

#include "tests/faults/checkers/call.h"
#include "tests/faults/workloads/clients.h"

namespace quorate::faults {

// The processor time that each sample needs.
inline constexpr Micros kProbeWork = 10'000;

struct ProbeSample {
  Micros due = 0;  // when its work should have begun
  Micros done = 0;
};

class ProcessorProbe {
 public:
  ProcessorProbe();

  // In order of time. A sample that is overdue is included as done now.
  std::vector<ProbeSample> Samples() const;

 private:
  void TakeSample();

  mutable std::mutex mutex_;
  std::vector<ProbeSample> samples_;
  Micros due_;      // of the next sample
  Clients thread_;  // last: it uses what is above
};

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_RUN_PROCESSOR_PROBE_H_
