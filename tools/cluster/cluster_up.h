// cluster up: from nothing, or from what was stopped, to an ensemble that
// serves, with its brokers.

#ifndef QUORATE_TOOLS_CLUSTER_CLUSTER_UP_H_
#define QUORATE_TOOLS_CLUSTER_CLUSTER_UP_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "tools/cluster/cluster_brokers.h"
#include "tools/cluster/cluster_context.h"

namespace quorate::tools {

struct UpOptions {
  std::optional<int64_t> members;    // of a new cluster; 3
  std::optional<int64_t> base_port;  // of a new cluster; any
  std::string coordd;                // empty: found by itself
  std::vector<std::string> flags;    // of a new cluster
  // A saved snapshot that a new cluster of one member begins with; empty: none.
  std::string from_snapshot;
  bool tls = false;  // of a new cluster
  BrokerUpOptions brokers;
  absl::Duration wait = absl::Seconds(60);
};

// Returns once every member serves and a linearizable read was answered; with
// brokers, once each of them is registered and knows a controller. If a broker
// cannot start, that is an error, and the members of a cluster that was there
// serve all the same; those of a new one are stopped again. Ctrl-C is such an
// error, and stops what was started; members that serve already stay.
absl::Status RunUp(const ClusterContext& context, const UpOptions& options);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_CLUSTER_CLUSTER_UP_H_
