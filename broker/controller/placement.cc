#include "broker/controller/placement.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "broker/controller/planner.h"
#include "broker/error/broker_error.h"
#include "broker/image/cluster_image.h"
#include "coord/base/status_macros.h"

namespace quorate::broker {
namespace {

constexpr int32_t kDefaultReplicationFactor = 3;
constexpr int32_t kDefaultMinInsync = 2;
constexpr int64_t kDefaultSegmentBytes = 64 << 20;
constexpr int32_t kDefaultMaxBatchBytes = 1 << 20;

// 0: unlimited.
int64_t MaxReplicas(const ClusterState& cluster, BrokerId id) {
  const auto report = cluster.reports.find(id);
  return report == cluster.reports.end() ? 0 : report->second.max_replicas;
}

// What brokers have to do already.
class Load {
 public:
  explicit Load(const ClusterState& cluster) : cluster_(cluster) {
    for (const auto& [id, broker] : cluster.image.brokers) ids_.push_back(id);
    for (const auto& [name, topic] : cluster.image.topics) {
      for (const PartitionState& state : topic.partitions)
        Count(state.replicas);
    }
  }

  int Total(BrokerId id) { return total_[id]; }

  std::vector<BrokerId> Place(size_t factor) {
    std::vector<BrokerId> replicas;
    while (replicas.size() < factor) replicas.push_back(Best(replicas));
    Count(replicas);
    return replicas;
  }

 private:
  void Count(const std::vector<BrokerId>& replicas) {
    for (size_t place = 0; place < replicas.size(); ++place) {
      ++total_[replicas[place]];
      if (place == 0) ++leads_[replicas[0]];
      if (place == 1) ++next_in_line_[{replicas[0], replicas[1]}];
    }
  }

  BrokerId Best(const std::vector<BrokerId>& taken) {
    const size_t place = taken.size();
    const auto cost = [&](BrokerId id) {
      const int total = total_[id];
      // Leaders are spread, and who follows each of them if it fails; what
      // comes behind these evens out how much everyone has.
      int first = total;
      if (place == 0) first = leads_[id];
      if (place == 1) first = next_in_line_[{taken[0], id}];
      const int64_t limit = MaxReplicas(cluster_, id);
      return std::tuple(limit > 0 && total >= limit, !cluster_.CanServe(id),
                        cluster_.resigning.contains(id), first, total, id);
    };
    std::optional<BrokerId> best;
    for (const BrokerId id : ids_) {
      if (std::count(taken.begin(), taken.end(), id) != 0) continue;
      if (!best || cost(id) < cost(*best)) best = id;
    }
    return best.value();
  }

  const ClusterState& cluster_;
  std::vector<BrokerId> ids_;
  std::map<BrokerId, int> total_;
  std::map<BrokerId, int> leads_;
  std::map<std::pair<BrokerId, BrokerId>, int> next_in_line_;
};

}  // namespace

absl::StatusOr<std::vector<PartitionState>> PlaceReplicas(
    const ClusterState& cluster, int32_t partitions, int32_t replication_factor,
    int32_t min_insync_replicas) {
  const size_t brokers = cluster.image.brokers.size();
  const auto factor = static_cast<size_t>(std::max(replication_factor, 1));
  if (brokers < factor) {
    return BrokerError(
        ErrorKind::kNotEnoughBrokers,
        absl::StrCat("a replication factor of ", factor,
                     " needs as many brokers; registered brokers: ", brokers));
  }
  Load load(cluster);
  std::vector<PartitionState> placed;
  std::map<BrokerId, int64_t> added;
  for (int32_t i = 0; i < partitions; ++i) {
    PartitionState state;
    state.replicas = load.Place(factor);
    std::vector<BrokerId> silent;
    for (const BrokerId id : state.replicas) {
      ++added[id];
      if (!cluster.CanServe(id)) {
        silent.push_back(id);
        continue;
      }
      state.isr.push_back(id);
      state.isr_directories.push_back(cluster.image.brokers.at(id).directory);
    }
    if (std::cmp_less(state.isr.size(), std::max(min_insync_replicas, 1))) {
      return BrokerError(
          ErrorKind::kNotEnoughBrokers,
          absl::StrCat("the topic needs ", min_insync_replicas,
                       " in-sync replicas, but the controller cannot reach "
                       "broker ",
                       absl::StrJoin(silent, ", "),
                       "; check that it runs, and its --advertise address"));
    }
    state.leader = state.isr.front();
    placed.push_back(std::move(state));
  }
  RETURN_IF_ERROR(CheckCapacity(cluster, added));
  return placed;
}

absl::Status CheckCapacity(const ClusterState& cluster,
                           const std::map<BrokerId, int64_t>& added) {
  Load load(cluster);
  for (const auto& [id, count] : added) {
    const int64_t limit = MaxReplicas(cluster, id);
    const int64_t total = load.Total(id) + count;
    if (limit == 0 || total <= limit) continue;
    return BadRequest(
        absl::StrCat("broker ", id, " would hold ", total,
                     " replicas, but its limit on open files allows ", limit,
                     "; use fewer partitions, or raise the limit (ulimit -n, "
                     "LimitNOFILE) and restart the broker"));
  }
  return absl::OkStatus();
}

TopicConfig WithDefaults(TopicConfig config, size_t brokers) {
  if (config.replication_factor == 0) {
    config.replication_factor = static_cast<int32_t>(
        std::clamp<size_t>(brokers, 1, kDefaultReplicationFactor));
  }
  if (config.min_insync_replicas == 0) {
    config.min_insync_replicas =
        std::min(kDefaultMinInsync, config.replication_factor);
  }
  if (config.segment_bytes == 0) config.segment_bytes = kDefaultSegmentBytes;
  if (config.max_batch_bytes == 0) {
    config.max_batch_bytes = kDefaultMaxBatchBytes;
  }
  return config;
}

}  // namespace quorate::broker
