#include "broker/client/admin.h"

#include <algorithm>
#include <cstdint>
#include <limits>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "broker/client/client_options.h"
#include "broker/client/clock.h"
#include "broker/client/cluster.h"
#include "broker/client/cluster_view.h"
#include "broker/client/group_member.h"
#include "broker/client/list_offset.h"
#include "broker/client/offset_check.h"
#include "broker/client/timeouts.h"
#include "broker/client/topic_partition.h"
#include "broker/error/broker_error.h"
#include "broker/error/error_wire.h"
#include "broker/image/cluster_image.h"
#include "broker/image/image_codec.h"
#include "grpcpp/channel.h"
#include "grpcpp/client_context.h"
#include "grpcpp/support/status.h"
#include "proto/broker/v1/group.grpc.pb.h"
#include "proto/broker/v1/group.pb.h"
#include "proto/broker/v1/topics.grpc.pb.h"
#include "proto/broker/v1/topics.pb.h"

namespace quorate::broker {
namespace {

using ChannelPtr = std::shared_ptr<grpc::Channel>;

// Ids are zxids: no topic will ever have this one.
constexpr uint64_t kNoTopicId = std::numeric_limits<uint64_t>::max();

// Whether `found` is what `asked` for; zeros ask for nothing.
bool IsAsAsked(const TopicState& found, int32_t partitions,
               const TopicConfig& asked) {
  const auto fits = [](int64_t want, int64_t have) {
    return want == 0 || want == have;
  };
  return static_cast<int64_t>(found.partitions.size()) == partitions &&
         fits(asked.replication_factor, found.config.replication_factor) &&
         fits(asked.min_insync_replicas, found.config.min_insync_replicas) &&
         fits(asked.retention_bytes, found.config.retention_bytes) &&
         fits(asked.retention_ms, found.config.retention_ms) &&
         fits(asked.segment_bytes, found.config.segment_bytes) &&
         fits(asked.max_batch_bytes, found.config.max_batch_bytes);
}

// As a broker shows it: never that of a former topic once another has the name.
// kNoTopicId: it shows none.
absl::StatusOr<uint64_t> TopicId(Cluster& cluster, const std::string& name,
                                 int64_t deadline_ms) {
  const auto image = cluster.RefreshUntil(deadline_ms);
  if (!image.ok()) return image.status();
  const auto topic = (*image)->topics.find(name);
  return topic == (*image)->topics.end() ? kNoTopicId : topic->second.topic_id;
}

// NotFound: there is no such topic, or none any more.
absl::Status DeleteById(Cluster& cluster, const std::string& name,
                        uint64_t topic_id, int64_t deadline_ms,
                        bool* repeated) {
  return cluster.CallController(
      deadline_ms,
      [&](const ChannelPtr& channel, grpc::ClientContext& context) {
        v1::DeleteTopicRequest request;
        v1::DeleteTopicResponse response;
        cluster.FillHeader(*request.mutable_header());
        request.set_name(name);
        request.set_topic_id(topic_id);
        grpc::Status answer = v1::Topics::NewStub(channel)->DeleteTopic(
            &context, request, &response);
        // Elsewhere NoTopic may be worth a retry; here it is the answer.
        if (!Is(FromGrpc(answer), ErrorKind::kNoTopic)) return answer;
        return ToGrpc(absl::NotFoundError(answer.error_message()));
      },
      repeated);
}

// A commit needs only the controller, so a missing leader does not fail it. The
// group's next reader then adds the epoch.
Epochs FindEpochs(Cluster& cluster, Offsets offsets,
                  const std::map<std::string, uint64_t>& topic_ids,
                  int64_t deadline_ms) {
  const auto image = cluster.Refresh(deadline_ms);
  if (!image.ok()) return {};
  std::erase_if(offsets, [&](const auto& entry) {
    const TopicPartition& where = entry.first;
    const auto id = topic_ids.find(where.topic);
    return !LeaderAddress(**image, where.topic, where.partition).ok() ||
           (id != topic_ids.end() &&
            id->second != (*image)->topics.at(where.topic).topic_id);
  });
  return CheckOffsets(cluster, std::move(offsets), {}, topic_ids, deadline_ms)
      .epochs;
}

MetadataView ViewOf(MetadataAnswer answer) {
  return {.ensemble_id = std::move(answer.ensemble_id),
          .broker_id = answer.broker_id,
          .unsafe = answer.unsafe,
          .lost_ensemble = answer.lost_ensemble,
          .image = std::move(answer.image),
          .is_confirmed = answer.is_confirmed};
}

GroupView GroupFromWire(const v1::DescribeGroupResponse& wire) {
  GroupView group = {.state = wire.state(), .generation = wire.generation()};
  for (const v1::GroupMember& member : wire.members()) {
    GroupMemberView view = {.member_id = member.member_id(),
                            .client_id = member.client_id()};
    for (const v1::GroupPartition& partition : member.partitions()) {
      view.partitions.push_back({partition.topic(), partition.partition()});
    }
    group.members.push_back(std::move(view));
  }
  for (const v1::CommittedOffset& offset : wire.offsets()) {
    group.offsets[{offset.topic(), offset.partition()}] = offset.offset();
  }
  return group;
}

}  // namespace

absl::StatusOr<std::unique_ptr<Admin>> Admin::Create(ClientOptions options,
                                                     int64_t timeout_ms) {
  if (timeout_ms <= 0) {
    return absl::InvalidArgumentError(absl::StrCat(
        "the call timeout must be above 0 ms, found ", timeout_ms, " ms"));
  }
  absl::StatusOr<std::shared_ptr<Cluster>> cluster =
      Cluster::Create(std::move(options));
  if (!cluster.ok()) return cluster.status();
  return std::unique_ptr<Admin>(new Admin(*std::move(cluster), timeout_ms));
}

Admin::Admin(std::shared_ptr<Cluster> cluster, int64_t timeout_ms)
    : cluster_(std::move(cluster)),
      timeout_ms_(ClampedMs(timeout_ms)),
      on_stop_(std::make_shared<std::stop_callback<std::function<void()>>>(
          cluster_->options().stop,
          [shared = cluster_] { shared->Cancel(); })) {}

Admin::~Admin() = default;

int64_t Admin::Deadline() const { return MonotonicMs() + timeout_ms_; }

// --- Topics ------------------------------------------------------------------

absl::StatusOr<TopicState> Admin::CreateTopic(const std::string& name,
                                              int32_t partitions,
                                              const TopicConfig& config) {
  const int64_t deadline = Deadline();
  v1::CreateTopicResponse response;
  bool repeated = false;
  const absl::Status status = cluster_->CallController(
      deadline,
      [&](const ChannelPtr& channel, grpc::ClientContext& context) {
        v1::CreateTopicRequest request;
        cluster_->FillHeader(*request.mutable_header());
        request.set_name(name);
        request.set_partitions(partitions);
        *request.mutable_config() = ToProto(config);
        return v1::Topics::NewStub(channel)->CreateTopic(&context, request,
                                                         &response);
      },
      &repeated);
  if (status.ok()) return FromProto(response.topic());
  if (!repeated || !Is(status, ErrorKind::kTopicExists)) return status;
  const auto image = cluster_->RefreshUntil(deadline);
  if (!image.ok()) return status;
  const auto it = (*image)->topics.find(name);
  if (it == (*image)->topics.end() ||
      !IsAsAsked(it->second, partitions, config)) {
    return status;
  }
  // The answer that was lost may have said that a leader is not ready.
  for (int32_t i = 0; i < partitions; ++i) {
    const absl::Status served =
        broker::ListOffset(*cluster_, {name, i}, it->second.topic_id,
                           OffsetAt::kEarliest, 0, deadline)
            .status();
    if (served.ok()) continue;
    return BrokerError(
        ErrorKind::kRequestTimedOut,
        absl::StrCat("topic ", name, " was created, but partition ", i,
                     " does not work: ", served.message()));
  }
  return it->second;
}

// By id, from the first attempt on: if its answer is lost, the topic may be
// gone, and somebody may have made another one before the next.
absl::Status Admin::DeleteTopic(const std::string& name) {
  const int64_t deadline = Deadline();
  // Who was asked may not know it yet, or still show a former one. Once the
  // controller has said that there is no such topic, every broker knows all
  // that there are: they are asked until they show nothing new.
  for (uint64_t former_id = 0;;) {
    const absl::StatusOr<uint64_t> topic_id =
        TopicId(*cluster_, name, deadline);
    if (!topic_id.ok()) return topic_id.status();
    if (*topic_id == former_id) break;
    former_id = *topic_id;
    bool repeated = false;
    absl::Status status =
        DeleteById(*cluster_, name, *topic_id, deadline, &repeated);
    if (!absl::IsNotFound(status)) return status;
    if (repeated && *topic_id != kNoTopicId) return absl::OkStatus();
  }
  return BrokerError(ErrorKind::kNoTopic,
                     absl::StrCat("there is no topic ", name));
}

absl::StatusOr<int32_t> Admin::ElectPreferred() {
  v1::ElectPreferredResponse response;
  const absl::Status status = cluster_->CallController(
      Deadline(), [&](const ChannelPtr& channel, grpc::ClientContext& context) {
        v1::ElectPreferredRequest request;
        cluster_->FillHeader(*request.mutable_header());
        return v1::Topics::NewStub(channel)->ElectPreferred(&context, request,
                                                            &response);
      });
  if (!status.ok()) return status;
  return response.moved();
}

absl::Status Admin::Reassign(
    const std::string& name, uint64_t topic_id,
    const std::map<int32_t, std::vector<BrokerId>>& replicas,
    const std::map<int32_t, std::vector<BrokerId>>& expected) {
  return cluster_->CallController(
      Deadline(), [&](const ChannelPtr& channel, grpc::ClientContext& context) {
        v1::ReassignRequest request;
        v1::ReassignResponse response;
        cluster_->FillHeader(*request.mutable_header());
        request.set_name(name);
        request.set_topic_id(topic_id);
        for (const auto& [partition, ids] : replicas) {
          v1::PartitionReplicas& wire = *request.add_partitions();
          wire.set_partition(partition);
          wire.mutable_replicas()->Add(ids.begin(), ids.end());
          if (const auto from = expected.find(partition);
              from != expected.end()) {
            wire.mutable_expected_replicas()->Add(from->second.begin(),
                                                  from->second.end());
          }
        }
        return v1::Topics::NewStub(channel)->Reassign(&context, request,
                                                      &response);
      });
}

// --- Metadata ----------------------------------------------------------------

absl::StatusOr<MetadataView> Admin::Metadata() {
  absl::StatusOr<MetadataAnswer> answer = cluster_->AskAny(Deadline());
  if (!answer.ok()) return answer.status();
  return ViewOf(*std::move(answer));
}

absl::StatusOr<MetadataView> Admin::MetadataOf(const std::string& address) {
  absl::StatusOr<MetadataAnswer> answer = cluster_->AskOne(address, Deadline());
  if (!answer.ok()) return answer.status();
  return ViewOf(*std::move(answer));
}

// --- Groups ------------------------------------------------------------------

absl::StatusOr<std::vector<std::string>> Admin::ListGroups() {
  v1::ListGroupsResponse response;
  const absl::Status status = cluster_->CallController(
      Deadline(), [&](const ChannelPtr& channel, grpc::ClientContext& context) {
        v1::ListGroupsRequest request;
        cluster_->FillHeader(*request.mutable_header());
        return v1::Group::NewStub(channel)->ListGroups(&context, request,
                                                       &response);
      });
  if (!status.ok()) return status;
  return std::vector<std::string>(response.groups().begin(),
                                  response.groups().end());
}

absl::StatusOr<GroupView> Admin::DescribeGroup(const std::string& group) {
  v1::DescribeGroupResponse response;
  const absl::Status status = cluster_->CallController(
      Deadline(), [&](const ChannelPtr& channel, grpc::ClientContext& context) {
        v1::DescribeGroupRequest request;
        cluster_->FillHeader(*request.mutable_header());
        request.set_group(group);
        return v1::Group::NewStub(channel)->DescribeGroup(&context, request,
                                                          &response);
      });
  if (!status.ok()) return status;
  return GroupFromWire(response);
}

absl::Status Admin::CommitOffsets(
    const std::string& group, const std::map<TopicPartition, int64_t>& offsets,
    const std::map<std::string, uint64_t>& topic_ids, bool rewind) {
  const int64_t deadline = Deadline();
  const Epochs epochs =
      FindEpochs(*cluster_, offsets, topic_ids,
                 MonotonicMs() + std::min(timeout_ms_ / 2,
                                          cluster_->options().call_timeout_ms));
  const absl::Status status =
      broker::CommitOffsets(*cluster_, group, Membership(), offsets, topic_ids,
                            rewind, deadline, epochs);
  if (!status.ok()) return status;
  // What is of a former topic was passed over, and no more is said of it.
  const auto image = cluster_->Refresh(deadline);
  for (const auto& [topic, id] : topic_ids) {
    if (!image.ok()) break;
    const auto now = (*image)->topics.find(topic);
    // Ids grow; a lower one is told by a broker that lags behind.
    if (now == (*image)->topics.end() || now->second.topic_id <= id) continue;
    return BrokerError(
        ErrorKind::kNoTopic,
        absl::StrCat("topic ", topic,
                     " was deleted and recreated in the meantime; no offsets "
                     "were committed for the new topic"));
  }
  return absl::OkStatus();
}

absl::Status Admin::DeleteGroup(const std::string& group) {
  bool repeated = false;
  const absl::Status status = cluster_->CallController(
      Deadline(),
      [&](const ChannelPtr& channel, grpc::ClientContext& context) {
        v1::DeleteGroupRequest request;
        v1::DeleteGroupResponse response;
        cluster_->FillHeader(*request.mutable_header());
        request.set_group(group);
        return v1::Group::NewStub(channel)->DeleteGroup(&context, request,
                                                        &response);
      },
      &repeated);
  if (repeated && Is(status, ErrorKind::kNoGroup)) return absl::OkStatus();
  return status;
}

// --- Offsets -----------------------------------------------------------------

absl::StatusOr<int64_t> Admin::ListOffset(const TopicPartition& partition,
                                          OffsetAt at, int64_t timestamp_ms) {
  return ListConfirmedOffset(*cluster_, partition, /*topic_id=*/0, at,
                             timestamp_ms, Deadline());
}

std::map<TopicPartition, absl::StatusOr<int64_t>> Admin::ListEnds(
    const std::vector<TopicPartition>& partitions) {
  return broker::ListEnds(*cluster_, partitions, /*topic_id=*/0, timeout_ms_);
}

}  // namespace quorate::broker
