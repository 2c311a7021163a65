// Violation: a rejected history as the terminal and the page both show it.
//
// Times count from the beginning of the run.

#ifndef QUORATE_TESTS_FAULTS_REPORT_VIOLATION_H_
#define QUORATE_TESTS_FAULTS_REPORT_VIOLATION_H_

#include <cstdint>
#include <string>
#include <vector>

#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/verdict.h"
#include "tests/faults/report/facts.h"

namespace quorate::faults {

struct Violation {
  std::string workload = {};
  std::string sentence = {};
  // The last few, in order. Without any, the fields below are empty too.
  std::vector<DescribedCall> calls = {};
  int64_t begin_ms = 0;  // of these calls
  int64_t end_ms = 0;
  // Those that were in force during the calls, or had just ended.
  std::vector<FaultFacts> faults = {};
  // The lines below the table: what its colours mean, how many calls it omits,
  // and the faults.
  std::vector<std::string> notes = {};
};

// Returns one for each workload whose history was rejected or undecided.
std::vector<Violation> ViolationsOf(const RoundFacts& round, Micros run_began);

// The table of a violation's calls.
std::vector<std::string> CallColumns();
std::vector<std::string> CallCells(const DescribedCall& described);

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_REPORT_VIOLATION_H_
