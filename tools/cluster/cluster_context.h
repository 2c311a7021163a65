// ClusterContext: what every command on a local cluster needs from its caller.

#ifndef QUORATE_TOOLS_CLUSTER_CLUSTER_CONTEXT_H_
#define QUORATE_TOOLS_CLUSTER_CLUSTER_CONTEXT_H_

#include <optional>
#include <string>

#include "absl/time/time.h"
#include "tools/common/console.h"

namespace quorate::tools {

struct ClusterContext {
  const Console& console;
  std::string directory;  // the cluster's directory
  std::string program;    // argv[0]; coordd and brokerd are looked up beside it
  // How long to wait for a leader or a controller, if not the default.
  std::optional<absl::Duration> timeout = {};
};

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_CLUSTER_CLUSTER_CONTEXT_H_
