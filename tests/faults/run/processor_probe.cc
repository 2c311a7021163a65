#include "tests/faults/run/processor_probe.h"

#include <ctime>
#include <mutex>
#include <vector>

#include "tests/faults/checkers/call.h"
#include "tests/faults/workloads/clock.h"

namespace quorate::faults {
namespace {

constexpr Micros kProbePause = 490'000;

Micros ThreadProcessorTime() {
  timespec time = {};
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
  return time.tv_sec * 1'000'000 + time.tv_nsec / 1'000;
}

}  // namespace

ProcessorProbe::ProcessorProbe() : due_(Now() + kProbePause) {
  // The turn sets its own pace.
  thread_.Add(1'000, [this] { TakeSample(); });
}

void ProcessorProbe::TakeSample() {
  if (thread_.Wait(kProbePause / 1'000)) return;
  // Schedulers favour a thread that only sleeps, so this one has to work.
  const Micros end = ThreadProcessorTime() + kProbeWork;
  while (ThreadProcessorTime() < end) {
  }
  const std::lock_guard<std::mutex> lock(mutex_);
  samples_.push_back({due_, Now()});
  due_ = samples_.back().done + kProbePause;
}

std::vector<ProbeSample> ProcessorProbe::Samples() const {
  const std::lock_guard<std::mutex> lock(mutex_);
  std::vector<ProbeSample> samples = samples_;
  if (Now() > due_ + kProbeWork) samples.push_back({due_, Now()});
  return samples;
}

}  // namespace quorate::faults
