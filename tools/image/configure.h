// Makes the configuration of a container that replaces one of ZooKeeper's, from
// its variables, mounted files and volumes. It runs at every start.

#ifndef QUORATE_TOOLS_IMAGE_CONFIGURE_H_
#define QUORATE_TOOLS_IMAGE_CONFIGURE_H_

#include <optional>

#include "absl/status/statusor.h"
#include "tools/image/setup.h"
#include "tools/zookeeper/plan.h"

namespace quorate::tools::image {

// Returns nullopt if nothing in the container is meant for ZooKeeper. Otherwise
// it writes plan.options.out, unless the plan says that something would break.
// Usage or Local: the settings cannot be read, the mounts hold something that a
// new member would not read, or the volume cannot be written.
absl::StatusOr<std::optional<zk::Plan>> Configure(const Container& container);

}  // namespace quorate::tools::image

#endif  // QUORATE_TOOLS_IMAGE_CONFIGURE_H_
