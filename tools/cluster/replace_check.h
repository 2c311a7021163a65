// The check that precedes every restore or rescue that replaces an ensemble
// (rule 23): the old members are asked whether they still serve.

#ifndef QUORATE_TOOLS_CLUSTER_REPLACE_CHECK_H_
#define QUORATE_TOOLS_CLUSTER_REPLACE_CHECK_H_

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/runtime/tls/files.h"
#include "tools/common/console.h"
#include "tools/provision/ensemble.h"

namespace quorate::tools {

// Returns the status of the members at these addresses. Blocks.
using AskMembers = std::function<Answers(const std::vector<std::string>&)>;

// Asks over the network, and shows that it does. It waits for `timeout_ms`, but
// for at most ten seconds. `console` must outlive the result.
AskMembers AskOverNetwork(const Console& console, int64_t timeout_ms,
                          TlsFiles tls);

// The words of a refusal that depend on the command.
struct RefusalWords {
  absl::string_view outcome;  // such as "not restored"
  absl::string_view instead;  // a sentence: what to do while the ensemble lives
};

// Returns OK if the ensemble that had the configuration `old` may be replaced.
// Returns a refusal under rule 23 if it serves or may be about to, if another
// ensemble has taken its place, or if a member does not say which is the case.
// A member that is cut off looks like one that is gone.
absl::Status CheckMayReplace(const consensus::Configuration& old,
                             const AskMembers& ask, const RefusalWords& words);

// An error of the kind "Refused" under rule 23.
absl::Status ReplacementRefused(absl::string_view message);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_CLUSTER_REPLACE_CHECK_H_
