// RunOptions: what a run of faults is to do.

#ifndef QUORATE_TESTS_FAULTS_RUN_OPTIONS_H_
#define QUORATE_TESTS_FAULTS_RUN_OPTIONS_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/time/time.h"
#include "tests/faults/workloads/client_breakage.h"

namespace quorate::faults {

struct RunOptions {
  uint64_t seed = 1;
  absl::Duration length = absl::Minutes(10);
  absl::Duration round = absl::Minutes(1);  // of faults; healing comes on top
  int64_t rounds = 0;  // at most so many; 0: as many as there is time for
  std::vector<std::string> workloads = {};  // names; empty: all
  std::vector<std::string> faults = {};     // likewise
  int members = 3;
  int brokers = 3;
  // Links are faulted by the kernel, in network namespaces, not by a proxy.
  bool namespaces = false;
  bool tls = false;
  bool soak = false;  // also look for leaks; one member and broker live on
  bool keep = false;  // also the histories of rounds that pass
  ClientBreakage broken = ClientBreakage::kNone;

  std::string directory = {};  // for everything; is there, and empty
  // Programs, and the library that is preloaded.
  std::string coordd = "coordd";
  std::string brokerd = "brokerd";
  std::string quorate = "quorate";
  std::string libfaulty = "libfaulty.so";
};

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_RUN_OPTIONS_H_
