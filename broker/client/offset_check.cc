#include "broker/client/offset_check.h"

#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "absl/status/status.h"
#include "broker/client/cluster.h"
#include "broker/client/group_member.h"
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

// Returns a fetch that does not wait, for all `offsets` of one topic.
v1::FetchRequest ProbeOf(const std::string& topic, uint64_t topic_id,
                         const Offsets& offsets, const Epochs& epochs) {
  v1::FetchRequest request;
  request.set_replica_id(-1);
  request.set_max_bytes(1);
  for (const auto& [where, offset] : offsets) {
    if (where.topic != topic) continue;
    v1::FetchPartition& wire = *request.add_partitions();
    wire.set_topic(topic);
    wire.set_partition(where.partition);
    wire.set_offset(offset);
    wire.set_leader_epoch(-1);
    wire.set_last_fetched_epoch(-1);
    wire.set_topic_id(topic_id);
    const int32_t epoch = EpochOf(epochs, where);
    if (epoch >= 0) wire.set_read_in_epoch(epoch);
  }
  return request;
}

// Moves the partitions that this broker leads from `left` to `checks`. Returns
// its refusal of `wanted`, if there is one.
absl::Status TakeProbeResults(const v1::FetchResponse& response,
                              const TopicPartition& wanted, Offsets& left,
                              OffsetChecks& checks) {
  absl::Status refusal;
  for (const v1::FetchResult& result : response.results()) {
    const TopicPartition where = {result.topic(), result.partition()};
    const absl::Status status =
        result.has_error() ? FromWire(result.error()) : absl::OkStatus();
    if (!status.ok() && !Is(status, ErrorKind::kOffsetOutOfRange)) {
      if (where == wanted) refusal = status;
      continue;
    }
    const auto asked = left.extract(where);
    if (asked.empty() || !status.ok()) continue;
    if (result.has_divergence()) {
      checks.lost_from[where] = result.divergence().end_offset();
    } else if (asked.mapped() <= result.high_watermark()) {
      checks.epochs[where] = result.leader_epoch();
    }
  }
  return refusal;
}

}  // namespace

OffsetChecks CheckOffsets(Cluster& cluster, Offsets offsets,
                          const Epochs& epochs,
                          const std::map<std::string, uint64_t>& topic_ids,
                          int64_t deadline_ms) {
  OffsetChecks checks;
  // Each leader answers for all its partitions of a topic at once.
  while (!offsets.empty()) {
    const TopicPartition first = offsets.begin()->first;
    const auto id = topic_ids.find(first.topic);
    const auto probe = [&](const std::shared_ptr<grpc::Channel>& channel,
                           grpc::ClientContext& context) {
      v1::FetchRequest request = ProbeOf(
          first.topic, id == topic_ids.end() ? 0 : id->second, offsets, epochs);
      v1::FetchResponse response;
      cluster.FillHeader(*request.mutable_header());
      grpc::Status called =
          v1::Broker::NewStub(channel)->Fetch(&context, request, &response);
      if (!called.ok()) return called;
      return ToGrpc(TakeProbeResults(response, first, offsets, checks));
    };
    checks.status.Update(
        cluster.CallLeader(first.topic, first.partition, deadline_ms, probe));
    offsets.erase(first);
  }
  return checks;
}

}  // namespace quorate::broker
