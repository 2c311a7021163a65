// Drill: schedules, each on the stages of each mode, one after the other.

#ifndef QUORATE_TOOLS_DRILL_SPLIT_BRAIN_DRILL_H_
#define QUORATE_TOOLS_DRILL_SPLIT_BRAIN_DRILL_H_

#include <string>

#include "absl/status/status.h"
#include "tools/common/console.h"
#include "tools/common/drill_flags.h"

namespace quorate::tools {

// `quorate drill split-brain`. NotObserved: a claim was not met; the message
// says which. Local, Timeout: a schedule could not be carried out. No process
// is left running in any case. `program` is argv[0].
absl::Status RunSplitBrainDrill(const Console& console,
                                const std::string& program,
                                const DrillOptions& options);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_DRILL_SPLIT_BRAIN_DRILL_H_
