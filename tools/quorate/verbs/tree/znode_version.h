// The option --version of the commands that change or check a znode.

#ifndef QUORATE_TOOLS_QUORATE_VERBS_TREE_ZNODE_VERSION_H_
#define QUORATE_TOOLS_QUORATE_VERBS_TREE_ZNODE_VERSION_H_

#include <cstdint>
#include <optional>

#include "absl/status/statusor.h"
#include "coord/runtime/command_line.h"

namespace quorate::tools {

// The option's target. Versions wrap around, so they can be negative.
Number ZnodeVersion(std::optional<int64_t>* version);

// Returns the version for the request: client::kAnyVersion if the option was
// not given. -1 is a usage error, because it would turn the check off.
absl::StatusOr<int32_t> ExpectedZnodeVersion(std::optional<int64_t> version);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_QUORATE_VERBS_TREE_ZNODE_VERSION_H_
