// Api: requests to the Kubernetes API server. Blocks; not thread-safe.

#ifndef QUORATE_TOOLS_KUBERNETES_API_H_
#define QUORATE_TOOLS_KUBERNETES_API_H_

#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "coord/runtime/json.h"

namespace quorate::tools::kubernetes {

class Api {
 public:
  virtual ~Api() = default;

  // `group` is "api/v1" or "apis/apps/v1", and `resource` is relative to the
  // namespace. A null `body` is not sent. Returns NotFound, PermissionDenied,
  // Aborted for a conflict, and Unavailable for every other failure.
  virtual absl::StatusOr<Json> Send(const std::string& method,
                                    const std::string& group,
                                    const std::string& resource,
                                    const Json& body) = 0;
};

// Uses the service account and namespace of the pod that this process runs in.
absl::StatusOr<std::unique_ptr<Api>> ConnectFromPod();

}  // namespace quorate::tools::kubernetes

#endif  // QUORATE_TOOLS_KUBERNETES_API_H_
