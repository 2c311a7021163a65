// Release: the Kubernetes objects of one ensemble, as one of its pods sees
// them. Errors are those of Api. Blocks; not thread-safe.

#ifndef QUORATE_TOOLS_KUBERNETES_RELEASE_H_
#define QUORATE_TOOLS_KUBERNETES_RELEASE_H_

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "tools/kubernetes/api.h"
#include "tools/kubernetes/pod.h"

namespace quorate::tools::kubernetes {

// What the StatefulSet asks for.
struct Wanted {
  int replicas = 0;                      // also 0 while it is being deleted
  std::vector<std::string> limits = {};  // NAME=VALUE
  std::string revision = {};             // of the pods; empty if not known yet
};

// The fact that the ensemble was founded. It is stored in a ConfigMap that
// nothing owns, so it outlives the volumes and the release.
struct FoundingRecord {
  std::string ensemble;
  std::vector<std::string> replaced = {};  // the ensembles before a rescue
  std::string rescue = {};   // the pod that an operator wants rescued, if any
  std::string version = {};  // of the ConfigMap; empty if it does not exist yet
  bool is_new = false;       // the ensemble has not been opened to clients yet
};

class Release {
 public:
  // `api` must outlive it.
  Release(Api& api, Pod pod) : api_(api), pod_(std::move(pod)) {}

  const Pod& pod() const { return pod_; }
  std::string RecordName() const { return pod_.stateful_set + "-founding"; }

  absl::StatusOr<Wanted> ReadWanted();
  absl::StatusOr<std::optional<FoundingRecord>> ReadRecord();
  // Also withdraws the order to rescue. Aborted: another writer came first.
  absl::Status WriteRecord(const FoundingRecord& record);
  // A new ensemble takes clients once a write has two copies, or if it is meant
  // to have one replica. Returns whether it does, and records that for good.
  absl::StatusOr<bool> OpenToClients(int voters);
  // Returns when the pod was told to stop, or the infinite future.
  absl::StatusOr<absl::Time> ReadDeletionTime(int ordinal);
  // Whether the pod is known to end its wait (stopWaitSeconds) within half a
  // minute.
  bool StopsSoon(int ordinal, absl::Time now);

  // A rolling update waits for each pod to be ready, but none is ready without
  // the others. So a pod of the newest revision deletes the older pods that
  // cannot help to form a quorum. Returns their names.
  absl::StatusOr<std::vector<std::string>> DeleteStuckPods();

 private:
  Api& api_;
  const Pod pod_;
};

}  // namespace quorate::tools::kubernetes

#endif  // QUORATE_TOOLS_KUBERNETES_RELEASE_H_
