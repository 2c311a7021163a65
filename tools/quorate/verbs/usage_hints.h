// Advice for a command or option that `quorate` does not know.

#ifndef QUORATE_TOOLS_QUORATE_VERBS_USAGE_HINTS_H_
#define QUORATE_TOOLS_QUORATE_VERBS_USAGE_HINTS_H_

#include "absl/status/status.h"

namespace quorate::tools {

// Takes the result of CommandLine::Parse(). If that failed at a command or
// option of zkCli or etcdctl, the returned error names our counterpart.
absl::Status WithUsageHint(const absl::Status& status);

// The same for a line of the shell, which takes some options only at its start.
absl::Status WithShellUsageHint(const absl::Status& status);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_QUORATE_VERBS_USAGE_HINTS_H_
