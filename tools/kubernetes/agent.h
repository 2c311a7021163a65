// The agent that runs beside each member of the chart.

#ifndef QUORATE_TOOLS_KUBERNETES_AGENT_H_
#define QUORATE_TOOLS_KUBERNETES_AGENT_H_

#include "absl/status/status.h"
#include "coord/client/admin.h"
#include "tools/common/console.h"
#include "tools/kubernetes/release.h"

namespace quorate::tools::kubernetes {

// Runs until a signal comes. While the member at kLocalMember leads, it brings
// the ensemble to the StatefulSet's size. /readyz on `port` succeeds while that
// member votes, unless it is the only voter of a new release that is meant to
// have more. Local: the port is taken.
absl::Status RunAgent(const Console& console, Release& release,
                      client::AdminClient& admin, int port);

}  // namespace quorate::tools::kubernetes

#endif  // QUORATE_TOOLS_KUBERNETES_AGENT_H_
