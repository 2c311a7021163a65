#include "broker/client/testing/model_cluster.h"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "broker/client/cluster_view.h"
#include "broker/client/producer_core.h"
#include "broker/client/testing/producer_history.h"
#include "broker/error/broker_error.h"
#include "broker/image/cluster_image.h"
#include "broker/partition/producer_table.h"
#include "broker/record/record_batch.h"
#include "coord/base/check.h"

namespace quorate::broker {
ModelCluster::ModelCluster(int brokers, int partitions, uint64_t seed)
    : random_(seed) {
  image_.controller.controller_epoch = 1;
  image_.version = 1;
  for (BrokerId id = 1; id <= brokers; ++id) {
    image_.brokers[id] = {.id = id, .address = absl::StrCat("b", id, ":1")};
  }
  TopicState& topic = image_.topics["t"];
  topic.topic_id = 7;
  topic.config.max_batch_bytes = 1 << 20;
  for (int p = 0; p < partitions; ++p) {
    const BrokerId leader = 1 + p % brokers;
    topic.partitions.push_back(
        {.replicas = {leader}, .leader = leader, .isr = {leader}});
    logs_.emplace_back();
  }
}

std::shared_ptr<const ClusterImage> ModelCluster::Image() const {
  return std::make_shared<const ClusterImage>(image_);
}

void ModelCluster::ChangeLeader(int32_t partition, BrokerId leader) {
  PartitionState& state =
      image_.topics["t"].partitions.at(static_cast<size_t>(partition));
  if (state.leader == leader) return;
  state.leader = leader;
  ++state.leader_epoch;
  ++image_.version;
  PartitionLog& log = logs_.at(static_cast<size_t>(partition));
  // The new leader has some of it, from the beginning on.
  for (const int64_t end : log.open_ends) {
    if (random_.Chance(500'000)) break;
    log.committed = end;
  }
  log.open_ends.clear();
  log.records.resize(static_cast<size_t>(log.committed));
  log.producers.TruncateTo(log.committed);
}

void ModelCluster::MakeTopicAgain() {
  former_.push_back(Logs());
  for (PartitionLog& log : logs_) log = {.in_sync = log.in_sync};
  ++image_.topics["t"].topic_id;
  ++image_.version;
}

void ModelCluster::SetInSync(int32_t partition, bool in_sync) {
  PartitionLog& log = logs_.at(static_cast<size_t>(partition));
  log.in_sync = in_sync;
  if (!in_sync) return;
  log.committed = log.end();
  log.open_ends.clear();
}

bool ModelCluster::in_sync(int32_t partition) const {
  return logs_.at(static_cast<size_t>(partition)).in_sync;
}

ProduceAnswer ModelCluster::Take(const std::string& address,
                                 const ProduceCall::Batch& batch) {
  const int32_t partition = batch.partition.partition;
  const absl::StatusOr<std::string> leader =
      LeaderAddress(image_, batch.partition.topic, partition);
  if (!leader.ok() || *leader != address) {
    return {.status = BrokerError(ErrorKind::kNotLeader, "another leads")};
  }
  if (batch.topic_id != image_.topics.at("t").topic_id) {
    return {.status = BrokerError(ErrorKind::kNotReady, "made again")};
  }
  PartitionLog& log = logs_.at(static_cast<size_t>(partition));
  absl::StatusOr<BatchHeader> header = VerifyBatch(*batch.bytes);
  QUORATE_CHECK(header.ok());
  const absl::StatusOr<std::optional<ProducerTable::Held>> held =
      log.producers.Check(*header);
  if (!held.ok()) return {.status = held.status()};
  if (held->has_value()) {
    if ((*held)->end_offset <= log.committed) {
      return {.base_offset = (*held)->base_offset, .duplicate = true};
    }
    return {.status = BrokerError(ErrorKind::kRequestTimedOut, "not yet")};
  }
  const absl::StatusOr<std::vector<Record>> records = DecodeBatch(*batch.bytes);
  QUORATE_CHECK(records.ok());
  header->base_offset = log.end();
  log.producers.Add(*header);
  log.records.insert(log.records.end(), records->begin(), records->end());
  if (!log.in_sync) {
    log.open_ends.push_back(log.end());
    return {.status = BrokerError(ErrorKind::kRequestTimedOut, "too slow")};
  }
  log.committed = log.end();
  return {.base_offset = header->base_offset};
}

TopicLogs ModelCluster::Logs() const {
  TopicLogs logs;
  for (const PartitionLog& log : logs_) {
    logs[static_cast<int32_t>(logs.size())] = {
        log.records.begin(), log.records.begin() + log.committed};
  }
  return logs;
}

}  // namespace quorate::broker
