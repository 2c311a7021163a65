// The planner: what a controller decides, as functions of what it knows. No
// I/O, time or chance.
//
// A broker is live while it is registered. What is in sync is its copy of the
// log: with another data directory, or a log that it reports as lost, it counts
// as gone. It can serve once it has answered an image in its current broker
// epoch, and for as long as it keeps answering. Rules:
// - A broker that is gone leaves the ISR, unless no member of it can serve:
//   then the ISR stays as it is, as each has everything that was acknowledged.
// - So does one that has registered again, because its disk may have been
//   reverted, unless no other member is left that can be reached. That
//   member must answer first, because both may have crashed together.
// - Replicas that leave an ISR below its minimum size stay eligible to lead,
//   because nothing more is acknowledged until the ISR has that size again.
// - A leader stays while it is in sync, can serve and does not resign; else the
//   first such replica in the order of `replicas` leads; else one that resigns;
//   else an eligible one; else nobody (there is no unclean election).
// - Replicas beyond the replication factor are removed once all others are in
//   sync.
// - Each change of leader or ISR has a leader epoch of its own. So has each
//   life of a leader: one that registered again since its partition was written
//   may have lost what was not yet durable, and must not number it again.

#ifndef QUORATE_BROKER_CONTROLLER_PLANNER_H_
#define QUORATE_BROKER_CONTROLLER_PLANNER_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "broker/image/broker_report.h"
#include "broker/image/cluster_image.h"

namespace quorate::broker {

// What it looks at.
struct ClusterState {
  ClusterImage image = {};            // of it: brokers and topics
  std::set<BrokerId> resigning = {};  // see Resignations
  // Of each partition of each topic: mzxid of its znode. A write that leaves it
  // without a leader does not count, so that restarts before it stay known.
  std::map<std::string, std::vector<uint64_t>> written = {};
  // Brokers that have not answered an image in their current broker epoch.
  std::set<BrokerId> unheard = {};
  // Brokers that have left an image unanswered for too long.
  std::set<BrokerId> unreachable = {};
  // The latest answer of each broker; a missing one counts as the default.
  std::map<BrokerId, BrokerReport> reports = {};
  // Brokers that have not answered since the registrations last changed.
  std::set<BrokerId> unconfirmed = {};

  bool CanServe(BrokerId id) const {
    return image.brokers.contains(id) && !unheard.contains(id) &&
           !unreachable.contains(id);
  }
};

struct PartitionChange {
  std::string topic = {};
  int32_t partition = 0;
  // As it is to be; `version` is still that which it is to replace.
  PartitionState state = {};

  bool operator==(const PartitionChange&) const = default;
};

// Everything that is to be changed now, brokers having come, gone or resigned.
// Empty: nothing. Applied, it leaves nothing to be changed.
std::vector<PartitionChange> PlanLeaders(const ClusterState& cluster);

// Gives partitions back to their preferred leaders where those are live, in
// sync and do not resign. REQUIRES: PlanLeaders() is empty.
std::vector<PartitionChange> PlanPreferred(const ClusterState& cluster);

// Partitions that `broker` leads and another could, now.
int32_t CountRemaining(const ClusterState& cluster, BrokerId broker);

// The replicas that each of some partitions is to have.
using Reassignment = std::map<int32_t, std::vector<BrokerId>>;
// The first step of a move: the wanted replicas, followed by the other present
// ones. PlanLeaders() finishes it. NoTopic, BadRequest, NotEnoughBrokers;
// NotReady: a broker that it involves has not answered yet. TargetChanged: a
// partition in `expected` is headed neither there nor to its wanted replicas.
absl::StatusOr<std::vector<PartitionChange>> PlanReassignment(
    const ClusterState& cluster, const std::string& topic, uint64_t topic_id,
    const Reassignment& wanted, const Reassignment& expected = {});

// A leader asks for another ISR.
struct IsrRequest {
  BrokerId broker = kNoBroker;
  uint64_t broker_epoch = 0;
  std::string topic = {};
  uint64_t topic_id = 0;
  int32_t partition = 0;
  int32_t leader_epoch = 0;
  int32_t version = 0;
  std::vector<BrokerId> isr = {};
  // One for each of `isr`: the life of it that has caught up.
  std::vector<uint64_t> isr_broker_epochs = {};
  bool eligible_may_lag = false;  // see PartitionState
};
// The state to be written, also for the present ISR: its new version settles
// what became of earlier requests. Nothing: this one was carried out before.
// StaleBroker: the leader, or one that is to enter the ISR, is not registered,
// or by another life, or cannot serve. NoTopic, StaleVersion, BadRequest.
absl::StatusOr<std::optional<PartitionState>> DecideIsr(
    const ClusterState& cluster, const IsrRequest& request);

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_CONTROLLER_PLANNER_H_
