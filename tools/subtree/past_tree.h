// The tree as it was earlier, for the commands that replay a member's log.

#ifndef QUORATE_TOOLS_SUBTREE_PAST_TREE_H_
#define QUORATE_TOOLS_SUBTREE_PAST_TREE_H_

#include <string>

#include "absl/status/statusor.h"
#include "coord/offline/past_state.h"
#include "tools/common/console.h"

namespace quorate::tools {

// Reads the value of --before; empty means the whole log.
absl::StatusOr<replica::Cutoff> ParseCutoff(const std::string& text);

// Says how far back the log reaches, such as "the founding".
std::string DescribeReach(const replica::PastState& past);

// Returns a PastState that has a state, and warns of what is not certain about
// it. Local: the directory cannot be read, or does not reach the cutoff.
absl::StatusOr<replica::PastState> LoadPastTree(const Console& console,
                                                const std::string& directory,
                                                const replica::Cutoff& cutoff);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_SUBTREE_PAST_TREE_H_
