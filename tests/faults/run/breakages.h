// Breakages: programs and clients that are broken on purpose, which a run must
// find out.

#ifndef QUORATE_TESTS_FAULTS_RUN_BREAKAGES_H_
#define QUORATE_TESTS_FAULTS_RUN_BREAKAGES_H_

#include <string>
#include <vector>

#include "tests/faults/workloads/client_breakage.h"

namespace quorate::faults {

struct Breakage {
  std::string name = {};  // as on the command line
  // One sentence that says what is broken, and which defence that is. The table
  // of tests/faults/broken/README.md repeats it.
  std::string what = {};
  bool is_brokerd = false;    // of brokerd, else of coordd
  std::string variable = {};  // QUORATE_BROKEN
  // If not kNone, clients are broken, and all programs are the real ones.
  ClientBreakage clients = ClientBreakage::kNone;
  // Who can see it, and what brings it out.
  std::vector<std::string> workloads = {};
  std::vector<std::string> faults = {};
};

const std::vector<Breakage>& AllBreakages();

// Returns nullptr if none has this name.
const Breakage* FindBreakage(const std::string& name);

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_RUN_BREAKAGES_H_
