// The command line that `quorate drill` and `quorate-drill` have in common.

#ifndef QUORATE_TOOLS_COMMON_DRILL_FLAGS_H_
#define QUORATE_TOOLS_COMMON_DRILL_FLAGS_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "coord/runtime/command_line.h"

namespace quorate::tools {

inline constexpr char kScheduleNames[] =
    "quick, quick-epoch, unreachable, rolling, rolling-epoch, one-follower, "
    "old-down, slow, dynamic-unreachable, old-first, reprovisioned";

// An empty value means that the flag was not given.
struct DrillOptions {
  std::string drill;  // "outage" or "split-brain"
  std::optional<int64_t> seed;
  std::string coordd;
  bool keep = false;
  // The outage only.
  std::string input;
  std::string out;
  std::string brokerd;
  bool verbose = false;
  // Split brain only.
  std::vector<std::string> schedules;
  std::string against;
  // Global options, which each program declares itself.
  std::string directory;
  bool json = false;
};

// Adds the commands `outage` and `split-brain` to `parent`. Both call `run`.
void AddDrillCommands(Verb& parent,
                      const std::function<absl::Status(DrillOptions)>& run);

// Returns the arguments that make `quorate-drill` run with these options.
std::vector<std::string> ArgumentsOf(const DrillOptions& options);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_COMMON_DRILL_FLAGS_H_
