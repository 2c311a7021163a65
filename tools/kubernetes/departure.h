// Departure: decides whether it is the turn of a pod that was told to stop.
//
// The leader answers for one member at a time, but Kubernetes may stop several
// pods at once. They take turns in the order of their deletion.
//
// Blocks; not thread-safe.

#ifndef QUORATE_TOOLS_KUBERNETES_DEPARTURE_H_
#define QUORATE_TOOLS_KUBERNETES_DEPARTURE_H_

#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "proto/coord/v1/admin.pb.h"
#include "tools/cluster/replace_check.h"
#include "tools/kubernetes/release.h"

namespace quorate::tools::kubernetes {

class Departure {
 public:
  struct Network {
    AskMembers ask;
    std::function<bool(const std::string& host)> resolves;
  };

  // `release` must outlive it.
  Departure(Release& release, Network network)
      : release_(release), network_(std::move(network)) {}

  // Reads the wanted size, and keeps the last one if that fails.
  void Refresh();

  // Whether the release is uninstalled, scaled to zero or to be rescued.
  bool release_stops() const { return release_stops_; }
  bool IsScaledAway() const;
  // Whether the ensemble has no voter to spare, and is not going to get one.
  bool StaysTooSmall(const coord::v1::MembersResponse& members) const;

  // Returns OK, or what the pod waits for.
  absl::Status CheckTurn(const coord::v1::MembersResponse& members);

 private:
  Release& release_;
  const Network network_;
  std::optional<int> replicas_;
  bool release_stops_ = false;
};

}  // namespace quorate::tools::kubernetes

#endif  // QUORATE_TOOLS_KUBERNETES_DEPARTURE_H_
