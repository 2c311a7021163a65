// Outage: the whole of it in three acts, and the report.

#ifndef QUORATE_TOOLS_DRILL_OUTAGE_OUTAGE_H_
#define QUORATE_TOOLS_DRILL_OUTAGE_OUTAGE_H_

#include <string>

#include "absl/status/status.h"
#include "tools/common/console.h"
#include "tools/common/drill_flags.h"

namespace quorate::tools {

// `quorate drill outage`. NotObserved: a claim was not met; the message says
// which. Local, Timeout: it could not be played to its end; what was seen is in
// the report all the same, and the directories are kept. No process is left
// running in any case. `program` is argv[0].
absl::Status RunOutageDrill(const Console& console, const std::string& program,
                            const DrillOptions& options);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_DRILL_OUTAGE_OUTAGE_H_
