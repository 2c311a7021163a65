// The wait before a pod of the chart stops.

#ifndef QUORATE_TOOLS_KUBERNETES_LEAVE_H_
#define QUORATE_TOOLS_KUBERNETES_LEAVE_H_

#include "absl/status/status.h"
#include "absl/time/time.h"
#include "tools/kubernetes/release.h"
#include "tools/provision/contact.h"

namespace quorate::tools::kubernetes {

// A pod that is scaled away waits until its member has no vote. One that only
// restarts waits until the others are a quorum, if they ever can be. No pod
// waits while the whole release stops. An error says what was still missing
// after `timeout`, or that no leader answers.
absl::Status AwaitLeave(Release& release, EnsembleContact& ensemble,
                        absl::Duration timeout);

}  // namespace quorate::tools::kubernetes

#endif  // QUORATE_TOOLS_KUBERNETES_LEAVE_H_
