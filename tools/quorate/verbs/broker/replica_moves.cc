#include "tools/quorate/verbs/broker/replica_moves.h"

#include <algorithm>
#include <cstddef>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "broker/client/topic_partition.h"
#include "broker/error/broker_error.h"
#include "broker/image/cluster_image.h"
#include "tools/common/failure.h"

namespace quorate::tools {
namespace {

using broker::BrokerId;

absl::Status WithReassignHint(const absl::Status& refusal,
                              const std::string& purpose,
                              const broker::TopicPartition& one, BrokerId from,
                              BrokerId to) {
  const std::string command =
      absl::StrCat("quorate topic reassign ", one.topic, " --partition ",
                   one.partition, " --from ", from, " --to ", to);
  return AdvisingCommand(WithHint(refusal, purpose + ": " + command), command);
}

absl::Status RefuseSecondReplica(const broker::ClusterImage& image,
                                 const broker::TopicPartition& one,
                                 BrokerId from, BrokerId to) {
  const absl::Status refusal =
      UsageError(absl::StrCat("nothing was moved: broker ", to,
                              " already has a replica of ", ToString(one)));
  const std::vector<BrokerId> target = TargetReplicas(image, one);
  for (const auto& [id, info] : image.brokers) {
    if (absl::c_linear_search(target, id)) continue;
    return WithReassignHint(refusal, "move that partition to another broker",
                            one, from, id);
  }
  return WithHint(
      refusal,
      "every running broker has such a replica; start a broker with a new "
      "id, and pass that id to --to");
}

// The image does not say which broker replaces `from`, so the user must choose.
absl::Status RefuseLeavingReplica(const broker::ClusterImage& image,
                                  const broker::TopicPartition& one,
                                  BrokerId from, BrokerId to) {
  const broker::PartitionState& state = *image.Find(one.topic, one.partition);
  const std::vector<BrokerId> target = TargetReplicas(image, one);
  const BrokerId least_useful = std::ranges::min(target, {}, [&](BrokerId id) {
    return std::pair(state.IsInSync(id), image.brokers.contains(id));
  });
  return WithReassignHint(
      UsageError(absl::StrCat(
          "nothing was moved: ", ToString(one), " is already leaving broker ",
          from, ", and its replicas will be ", absl::StrJoin(target, ","))),
      absl::StrCat("to use broker ", to, " instead of broker ", least_useful),
      one, least_useful, to);
}

}  // namespace

std::vector<BrokerId> TargetReplicas(const broker::ClusterImage& image,
                                     const broker::TopicPartition& one) {
  std::vector<BrokerId> target = image.Find(one.topic, one.partition)->replicas;
  const auto factor =
      static_cast<size_t>(image.topics.at(one.topic).config.replication_factor);
  if (target.size() > factor) target.resize(factor);
  return target;
}

absl::StatusOr<ReplicaMoves> PlanReplacement(
    const broker::ClusterImage& image,
    const std::vector<broker::TopicPartition>& partitions, BrokerId from,
    BrokerId to) {
  ReplicaMoves moves;
  for (const broker::TopicPartition& one : partitions) {
    if (!image.Find(one.topic, one.partition)->IsReplica(from)) continue;
    std::vector<BrokerId> target = TargetReplicas(image, one);
    const bool has_from = absl::c_linear_search(target, from);
    const bool has_to = absl::c_linear_search(target, to);
    if (has_from && has_to) return RefuseSecondReplica(image, one, from, to);
    if (!has_from && !has_to) return RefuseLeavingReplica(image, one, from, to);
    std::ranges::replace(target, from, to);
    moves[one.partition] = target;
  }
  return moves;
}

absl::StatusOr<MoveProgress> MeasureMoves(const broker::ClusterImage& image,
                                          const std::string& name,
                                          const broker::TopicState& planned,
                                          const ReplicaMoves& moves) {
  const auto topic = image.topics.find(name);
  MoveProgress progress;
  std::set<BrokerId> down;
  for (const auto& [number, wanted] : moves) {
    const broker::PartitionState* state = image.Find(name, number);
    if (state == nullptr || topic->second.topic_id != planned.topic_id) {
      return broker::BrokerError(broker::ErrorKind::kNoTopic,
                                 "topic " + name + " has been deleted");
    }
    if (state->replicas == wanted) continue;
    ++progress.left;
    const std::vector<BrokerId> target = TargetReplicas(image, {name, number});
    if (target != wanted &&
        state->leader_epoch >
            planned.partitions[static_cast<size_t>(number)].leader_epoch) {
      progress.diverted[number] = target;
    }
    // Without a leader, the move also needs a broker that has the records.
    for (const BrokerId id :
         state->leader == broker::kNoBroker ? state->replicas : wanted) {
      if (!image.brokers.contains(id)) down.insert(id);
    }
  }
  for (const BrokerId id : down)
    absl::StrAppend(&progress.obstacles, "; broker ", id, " is down");
  return progress;
}

}  // namespace quorate::tools
