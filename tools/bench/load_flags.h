// LoadFlags: the options of a load on the command line, the same for every
// system under load.

#ifndef QUORATE_TOOLS_BENCH_LOAD_FLAGS_H_
#define QUORATE_TOOLS_BENCH_LOAD_FLAGS_H_

#include <cstdint>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/time/time.h"
#include "coord/runtime/command_line.h"
#include "tools/bench/load.h"

namespace quorate::tools {

struct LoadFlags {
  LoadOptions load;
  int64_t rate = 0;
  std::string skew = "0";
  int64_t sessions_per_connection = 1;
  std::optional<absl::Duration> session_timeout;  // nothing: the usual one
  std::string save;                               // a file; empty: none
};

// `flags` must outlive the command line.
void AddLoadFlags(Verb& verb, LoadFlags& flags);

// Completes flags.load with what was typed. Usage: what is wrong with it.
// Local: the result could not be saved.
absl::Status FinishLoadFlags(LoadFlags& flags);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_BENCH_LOAD_FLAGS_H_
