// Round: workloads under one schedule of faults, healed and judged.

#ifndef QUORATE_TESTS_FAULTS_RUN_ROUND_H_
#define QUORATE_TESTS_FAULTS_RUN_ROUND_H_

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "absl/time/time.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/nemesis/nemesis.h"
#include "tests/faults/nemesis/schedule.h"
#include "tests/faults/nemesis/stage.h"
#include "tests/faults/report/facts.h"
#include "tests/faults/workloads/all.h"
#include "tests/faults/workloads/client_breakage.h"

namespace quorate::faults {

struct RoundPlan {
  int number = 1;  // unique in a run
  uint64_t seed = 0;
  absl::Duration length = absl::Minutes(1);
  std::vector<WorkloadKind> workloads = {};
  std::vector<FaultKind> faults = {};          // may be empty
  std::vector<std::string> named_faults = {};  // empty: the user named none
  std::string directory = {};  // for the workloads' files; is there, and empty
  Micros run_began = 0;
  ClientBreakage broken = ClientBreakage::kNone;
  std::string quorate = {};  // the path of the program
  bool keep = false;         // the histories, even if the round passes
};

// Errors end up in the facts. `tell` is told what happens; `should_stop`: it is
// cut short, and judged all the same. All histories are kept in the directory
// if anything went wrong.
RoundFacts PlayRound(const RoundPlan& plan, Stage& stage,
                     const Nemesis::Tell& tell,
                     const std::function<bool()>& should_stop);

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_RUN_ROUND_H_
