#include "tools/common/proc_stat.h"

#include <cstddef>
#include <string>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "tools/common/atomic_file.h"

namespace quorate::tools {

std::optional<ProcStat> ParseProcStat(absl::string_view text) {
  // The second field is the name in brackets, which may hold anything.
  const size_t bracket = text.rfind(") ");
  if (bracket == absl::string_view::npos) return std::nullopt;
  const std::vector<absl::string_view> fields =
      absl::StrSplit(text.substr(bracket + 2), ' ');
  // The numbers are those of proc(5), in which the state is field 3.
  const auto parse = [&](size_t number, auto& value) {
    return number - 3 < fields.size() &&
           absl::SimpleAtoi(fields[number - 3], &value);
  };
  ProcStat stat;
  if (fields[0].size() != 1 || !parse(4, stat.parent) ||
      !parse(5, stat.group) || !parse(14, stat.user_ticks) ||
      !parse(15, stat.system_ticks) || !parse(20, stat.threads) ||
      !parse(22, stat.start_ticks) || !parse(33, stat.ignored_signals)) {
    return std::nullopt;
  }
  stat.state = fields[0][0];
  return stat;
}

std::optional<ProcStat> ReadProcStat(pid_t pid) {
  constexpr size_t kMaxStatBytes = 4096;
  return ParseProcStat(
      ReadFile(absl::StrCat("/proc/", pid, "/stat"), kMaxStatBytes)
          .value_or(""));
}

}  // namespace quorate::tools
