// EnsembleWorld: what all parts of one simulated ensemble share.

#ifndef QUORATE_TESTS_SIMULATION_MEMBER_WORLD_H_
#define QUORATE_TESTS_SIMULATION_MEMBER_WORLD_H_

#include <cstdint>
#include <string>
#include <vector>

#include "coord/base/seeded_random.h"
#include "tests/simulation/common/trace.h"
#include "tests/simulation/member/ensemble_statistics.h"
#include "tests/simulation/member/history.h"
#include "tests/simulation/member/sabotage.h"
#include "tests/simulation/member/scheduler.h"
#include "tests/simulation/member/violation.h"

namespace quorate::simulation {

struct EnsembleWorld {
  explicit EnsembleWorld(uint64_t seed)
      : random(seed), trace(scheduler.clock()) {}
  EnsembleWorld(const EnsembleWorld&) = delete;
  EnsembleWorld& operator=(const EnsembleWorld&) = delete;

  Micros now() const { return scheduler.now(); }
  // True once in `one_in` times.
  bool OneIn(uint64_t one_in) { return random.Below(one_in) == 0; }

  void Report(const std::string& check, const std::string& text) {
    trace.Line(TraceKind::kViolation, -1, {violations.size()},
               [&] { return check + ": " + text; });
    violations.push_back({check, text});
  }

  Scheduler scheduler;
  SeededRandom random;
  Trace trace;
  EnsembleStatistics statistics;
  History history;
  std::vector<EnsembleViolation> violations;
  Sabotage sabotage = Sabotage::kNone;
  uint64_t sabotaged = 0;  // how often it took place
};

}  // namespace quorate::simulation

#endif  // QUORATE_TESTS_SIMULATION_MEMBER_WORLD_H_
