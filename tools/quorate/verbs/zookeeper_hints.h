// A hint for users who bring a ZooKeeper connect string.

#ifndef QUORATE_TOOLS_QUORATE_VERBS_ZOOKEEPER_HINTS_H_
#define QUORATE_TOOLS_QUORATE_VERBS_ZOOKEEPER_HINTS_H_

#include <string>
#include <vector>

#include "absl/status/status.h"

namespace quorate::tools {

// If no member was reached, asks the endpoints whether they are ZooKeeper
// ports, and says so. That takes up to a second for each. If none of them has
// an address, it says that instead.
absl::Status WithPortHint(const absl::Status& status,
                          const std::vector<std::string>& endpoints);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_QUORATE_VERBS_ZOOKEEPER_HINTS_H_
