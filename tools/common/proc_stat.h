// ProcStat: what /proc/PID/stat says about a process; see proc(5).

#ifndef QUORATE_TOOLS_COMMON_PROC_STAT_H_
#define QUORATE_TOOLS_COMMON_PROC_STAT_H_

#include <sys/types.h>

#include <cstdint>
#include <optional>

#include "absl/strings/string_view.h"

namespace quorate::tools {

struct ProcStat {
  // A zombie's other threads may still hold its files and ports.
  bool HasEnded() const {
    return state == 'X' || (state == 'Z' && threads <= 1);
  }

  char state = 0;
  pid_t parent = 0;
  pid_t group = 0;
  int64_t user_ticks = 0;
  int64_t system_ticks = 0;
  int threads = 0;
  uint64_t start_ticks = 0;
  uint64_t ignored_signals = 0;  // The lowest bit stands for signal 1.
};

// Returns nullopt if the text is malformed.
std::optional<ProcStat> ParseProcStat(absl::string_view text);
// Returns nullopt if there is no such process.
std::optional<ProcStat> ReadProcStat(pid_t pid);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_COMMON_PROC_STAT_H_
