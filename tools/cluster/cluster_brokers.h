// The brokers of a local cluster: from nothing, or stopped, to brokers that are
// registered and know their controller.

#ifndef QUORATE_TOOLS_CLUSTER_CLUSTER_BROKERS_H_
#define QUORATE_TOOLS_CLUSTER_CLUSTER_BROKERS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "broker/image/cluster_image.h"
#include "tools/cluster/cluster_context.h"
#include "tools/cluster/cluster_file.h"
#include "tools/cluster/local_cluster.h"
#include "tools/cluster/process.h"
#include "tools/common/interrupt.h"

namespace quorate::tools {

struct BrokerUpOptions {
  std::optional<int64_t> brokers;  // how many there shall be; as many as are
  std::string brokerd;             // empty: found by itself
  std::vector<std::string> flags;  // empty: the saved ones
};

// Before anything is done: the program, empty if there will be no brokers.
// Usage: the options do not fit to the brokers that there are. Local: there is
// no program.
absl::StatusOr<std::string> CheckBrokerOptions(const ClusterContext& context,
                                               const ClusterFile& cluster,
                                               const BrokerUpOptions& options);

// Whether BringBrokersUp() would have anything to do.
bool BrokersAreMissing(const ClusterFile& cluster,
                       const BrokerUpOptions& options);

// The members serve. Makes the brokers that are missing, starts those that do
// not run, and waits for them. Those that it has started are stopped again if
// one of them ends, or `interrupt` comes. Local, Timeout: as AwaitMembers().
absl::Status BringBrokersUp(const ClusterContext& context,
                            LocalCluster& cluster, const std::string& brokerd,
                            const BrokerUpOptions& options, absl::Time deadline,
                            const Interrupt& interrupt);

// Starts one that does not run, and waits for it. After a few seconds it
// releases the lock, so that other commands can restore a quorum. Local,
// Timeout.
absl::Status StartBrokerAndWait(const ClusterContext& context,
                                LocalCluster cluster, int32_t id);

// What processes and brokers say, in the order of the file.
struct SeenBroker {
  ClusterBroker broker;
  ProcessState state = ProcessState::kGone;
  // Of a broker that runs: the image that it has, or why it gave none.
  absl::StatusOr<broker::ClusterImage> image =
      absl::UnavailableError("stopped");
  bool unsafe = false;  // it runs without its pin
  // It has missed an election, or names itself but has lost the ensemble.
  bool is_out_of_date = false;

  bool IsController() const {
    return image.ok() && image->controller.broker_id == broker.id &&
           !is_out_of_date;
  }
};
std::vector<SeenBroker> LookAtBrokers(const std::string& directory,
                                      const ClusterFile& cluster);

// Waits until the broker that was elected last answers, and with `in_office`
// until it is also connected to the ensemble as controller. Fails with Timeout.
absl::StatusOr<broker::ControllerToken> FindController(
    const ClusterContext& context, const ClusterFile& cluster, bool in_office);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_CLUSTER_CLUSTER_BROKERS_H_
