// Advice for a command or option that `quorate` does not know.

#ifndef QUORATE_TOOLS_QUORATE_VERBS_USAGE_HINTS_H_
#define QUORATE_TOOLS_QUORATE_VERBS_USAGE_HINTS_H_

#include "absl/status/status.h"
#include "coord/runtime/command_line.h"

namespace quorate::tools {

// Takes the result of `line.Parse()`. If that failed at an unknown word, the
// returned error suggests nothing that destroys or removes for good, and names
// our counterpart if the word is one of zkCli or etcdctl.
absl::Status WithUsageHint(const CommandLine& line, const absl::Status& status);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_QUORATE_VERBS_USAGE_HINTS_H_
