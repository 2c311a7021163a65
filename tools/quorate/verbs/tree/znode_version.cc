#include "tools/quorate/verbs/tree/znode_version.h"

#include <cstdint>
#include <limits>
#include <optional>

#include "absl/status/statusor.h"
#include "coord/client/types.h"
#include "coord/runtime/command_line.h"
#include "tools/common/failure.h"

namespace quorate::tools {

Number ZnodeVersion(std::optional<int64_t>* version) {
  return {version, std::numeric_limits<int32_t>::min(),
          std::numeric_limits<int32_t>::max()};
}

absl::StatusOr<int32_t> ExpectedZnodeVersion(std::optional<int64_t> version) {
  if (version == client::kAnyVersion) {
    return UsageError(
        "--version: -1 would match any version; omit the option if you want "
        "that");
  }
  return static_cast<int32_t>(version.value_or(client::kAnyVersion));
}

}  // namespace quorate::tools
