// Trouble: a failed check that is not about a history, such as a crash.

#ifndef QUORATE_TESTS_FAULTS_CHECKERS_TROUBLE_H_
#define QUORATE_TESTS_FAULTS_CHECKERS_TROUBLE_H_

#include <string>

#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/verdict.h"

namespace quorate::faults {

struct Trouble {
  std::string what = {};
  Basis basis = Basis::kData;
  // The time that a check of timing has measured. By default it has none, and
  // starvation at any time of the round can explain it.
  Micros from = 0;
  Micros to = kNever;
};

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_CHECKERS_TROUBLE_H_
