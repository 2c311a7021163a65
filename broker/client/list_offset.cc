#include "broker/client/list_offset.h"

#include <cstdint>
#include <memory>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/client/clock.h"
#include "broker/client/cluster.h"
#include "broker/client/offset_at.h"
#include "broker/client/topic_partition.h"
#include "broker/error/broker_error.h"
#include "broker/error/error_wire.h"
#include "grpcpp/channel.h"
#include "grpcpp/client_context.h"
#include "grpcpp/support/status.h"
#include "proto/broker/v1/broker.grpc.pb.h"
#include "proto/broker/v1/broker.pb.h"

namespace quorate::broker {
namespace {

v1::OffsetAt AtToWire(OffsetAt at) {
  switch (at) {
    case OffsetAt::kEarliest:
      return v1::OFFSET_EARLIEST;
    case OffsetAt::kLatest:
      return v1::OFFSET_LATEST;
    case OffsetAt::kTimestamp:
      break;
  }
  return v1::OFFSET_TIMESTAMP;
}

BrokerCall OffsetCall(const Cluster& cluster, const TopicPartition& partition,
                      uint64_t topic_id, OffsetAt at, int64_t timestamp_ms,
                      int64_t& offset) {
  return [=, &cluster, &offset](const std::shared_ptr<grpc::Channel>& channel,
                                grpc::ClientContext& context) {
    v1::ListOffsetsRequest request;
    v1::ListOffsetsResponse response;
    cluster.FillHeader(*request.mutable_header());
    v1::ListOffsetsPartition& wanted = *request.add_partitions();
    wanted.set_topic(partition.topic);
    wanted.set_partition(partition.partition);
    wanted.set_at(AtToWire(at));
    wanted.set_timestamp_ms(timestamp_ms);
    wanted.set_topic_id(topic_id);
    grpc::Status called =
        v1::Broker::NewStub(channel)->ListOffsets(&context, request, &response);
    if (!called.ok()) return called;
    if (response.results_size() != 1) {
      return ToGrpc(
          BadRequest("expected exactly one offset in the broker's reply"));
    }
    const v1::ListOffsetsResult& result = response.results(0);
    if (result.has_error()) return ToGrpc(FromWire(result.error()));
    offset = result.offset();
    return called;
  };
}

}  // namespace

absl::StatusOr<int64_t> ListOffset(Cluster& cluster,
                                   const TopicPartition& partition,
                                   uint64_t topic_id, OffsetAt at,
                                   int64_t timestamp_ms, int64_t deadline_ms) {
  int64_t offset = 0;
  const absl::Status status = cluster.CallLeader(
      partition.topic, partition.partition, deadline_ms,
      OffsetCall(cluster, partition, topic_id, at, timestamp_ms, offset));
  if (!status.ok()) return status;
  return offset;
}

absl::StatusOr<int64_t> ListConfirmedOffset(Cluster& cluster,
                                            const TopicPartition& partition,
                                            uint64_t topic_id, OffsetAt at,
                                            int64_t timestamp_ms,
                                            int64_t deadline_ms) {
  if (at == OffsetAt::kEarliest) {
    return ListOffset(cluster, partition, topic_id, at, 0, deadline_ms);
  }
  int64_t offset = 0;
  const absl::Status status = cluster.CallConfirmedLeader(
      partition, deadline_ms,
      OffsetCall(cluster, partition, topic_id, at, timestamp_ms, offset));
  if (!status.ok()) return status;
  return offset;
}

std::map<TopicPartition, absl::StatusOr<int64_t>> ListEnds(
    Cluster& cluster, const std::vector<TopicPartition>& partitions,
    uint64_t topic_id, int64_t timeout_ms) {
  int64_t deadline_ms = MonotonicMs() + timeout_ms;
  // The other half is left for confirming the leaders one by one.
  const auto list =
      cluster.ConfirmLeaders(partitions, deadline_ms - timeout_ms / 2)
          ? ListOffset
          : ListConfirmedOffset;
  std::map<TopicPartition, absl::StatusOr<int64_t>> ends;
  for (const TopicPartition& partition : partitions) {
    ends[partition] =
        list(cluster, partition, topic_id, OffsetAt::kLatest, 0, deadline_ms);
    if (ends[partition].ok()) deadline_ms = MonotonicMs() + timeout_ms;
  }
  return ends;
}

}  // namespace quorate::broker
