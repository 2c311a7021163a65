// The schedules of the split-brain drill.

#ifndef QUORATE_TOOLS_DRILL_SPLIT_BRAIN_SCHEDULES_H_
#define QUORATE_TOOLS_DRILL_SPLIT_BRAIN_SCHEDULES_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/drill/schedule.h"

namespace quorate::tools {

// All of them, in the order in which they are shown.
const std::vector<Schedule>& AllSchedules();

// Those that `lists` name ("quick", "quick,rolling"); all if it is empty.
// Usage: there is none of that name.
absl::StatusOr<std::vector<Schedule>> SchedulesNamed(
    const std::vector<std::string>& lists);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_DRILL_SPLIT_BRAIN_SCHEDULES_H_
