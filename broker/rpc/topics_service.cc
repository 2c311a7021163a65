#include "broker/rpc/topics_service.h"

#include <grpcpp/server_context.h>
#include <grpcpp/support/server_callback.h>

#include <cstdint>
#include <memory>
#include <utility>

#include "absl/memory/memory.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "broker/controller/membership.h"
#include "broker/controller/placement.h"
#include "broker/controller/planner.h"
#include "broker/controller/reign.h"
#include "broker/error/broker_error.h"
#include "broker/error/error_wire.h"
#include "broker/image/cluster_image.h"
#include "broker/image/image_codec.h"
#include "broker/image/rules.h"
#include "broker/rpc/checked_service.h"
#include "broker/rpc/ensemble_pin.h"
#include "proto/broker/v1/topics.grpc.pb.h"
#include "proto/broker/v1/topics.pb.h"

namespace quorate::broker {
namespace {

absl::Status CheckCreate(const v1::CreateTopicRequest& request) {
  if (absl::Status s = CheckTopicName(request.name()); !s.ok()) return s;
  if (request.partitions() < 1 ||
      request.partitions() > kMaxPartitionsOfTopic) {
    return BadRequest(absl::StrCat("partitions: expected 1 to ",
                                   kMaxPartitionsOfTopic, "; found ",
                                   request.partitions()));
  }
  // As far as it is given; the controller checks the whole.
  return CheckConfig(
      WithDefaults(FromProto(request.config()), kMaxReplicationFactor));
}

class TopicsService final : public CheckedService<v1::Topics> {
 public:
  TopicsService(CallGate& gate, EnsemblePin pin, BrokerMembership& membership)
      : CheckedService(gate), pin_(std::move(pin)), membership_(membership) {
    CheckRequestsOf(&TopicsService::CreateTopic, &TopicsService::DeleteTopic,
                    &TopicsService::ElectPreferred, &TopicsService::Reassign);
  }

  grpc::ServerUnaryReactor* CreateTopic(
      grpc::CallbackServerContext* context,
      const v1::CreateTopicRequest* request,
      v1::CreateTopicResponse* response) override {
    absl::Status status = pin_.Check(request->header());
    if (status.ok()) status = CheckCreate(*request);
    if (!status.ok()) return Finish(context, status);
    grpc::ServerUnaryReactor* call = context->DefaultReactor();
    const auto reply = [call, response, name = request->name()](
                           const absl::StatusOr<TopicState>& topic) {
      if (topic.ok()) *response->mutable_topic() = ToProto(name, *topic);
      call->Finish(ToGrpc(topic.status()));
    };
    membership_.RunAsController(reply, [=](Reign& reign) {
      reign.topics().Create({request->name(), request->partitions(),
                             FromProto(request->config())},
                            reply);
    });
    return call;
  }

  grpc::ServerUnaryReactor* DeleteTopic(grpc::CallbackServerContext* context,
                                        const v1::DeleteTopicRequest* request,
                                        v1::DeleteTopicResponse*) override {
    absl::Status status = pin_.Check(request->header());
    if (status.ok()) status = CheckTopicName(request->name());
    if (!status.ok()) return Finish(context, status);
    grpc::ServerUnaryReactor* call = context->DefaultReactor();
    const auto reply = [call](const absl::StatusOr<bool>& done) {
      call->Finish(ToGrpc(done.status()));
    };
    membership_.RunAsController(reply, [=](Reign& reign) {
      reign.topics().Delete(request->name(), request->topic_id(), reply);
    });
    return call;
  }

  grpc::ServerUnaryReactor* ElectPreferred(
      grpc::CallbackServerContext* context,
      const v1::ElectPreferredRequest* request,
      v1::ElectPreferredResponse* response) override {
    if (absl::Status s = pin_.Check(request->header()); !s.ok())
      return Finish(context, s);
    grpc::ServerUnaryReactor* call = context->DefaultReactor();
    const auto reply = [call, response](const absl::StatusOr<int32_t>& moved) {
      if (moved.ok()) response->set_moved(*moved);
      call->Finish(ToGrpc(moved.status()));
    };
    membership_.RunAsController(
        reply, [=](Reign& reign) { reign.ElectPreferred(reply); });
    return call;
  }

  grpc::ServerUnaryReactor* Reassign(grpc::CallbackServerContext* context,
                                     const v1::ReassignRequest* request,
                                     v1::ReassignResponse*) override {
    absl::Status status = pin_.Check(request->header());
    if (status.ok()) status = CheckTopicName(request->name());
    if (!status.ok()) return Finish(context, status);
    Reassignment wanted;
    Reassignment expected;
    for (const v1::PartitionReplicas& one : request->partitions()) {
      wanted[one.partition()] = {one.replicas().begin(), one.replicas().end()};
      const auto& from = one.expected_replicas();
      if (!from.empty()) expected[one.partition()] = {from.begin(), from.end()};
    }
    grpc::ServerUnaryReactor* call = context->DefaultReactor();
    const auto reply = [call](const absl::StatusOr<bool>& done) {
      call->Finish(ToGrpc(done.status()));
    };
    membership_.RunAsController(reply, [=](Reign& reign) {
      reign.Reassign(request->name(), request->topic_id(), wanted, expected,
                     reply);
    });
    return call;
  }

 private:
  const EnsemblePin pin_;
  BrokerMembership& membership_;
};

}  // namespace

std::unique_ptr<grpc::Service> MakeTopicsService(CallGate& gate,
                                                 EnsemblePin pin,
                                                 BrokerMembership& membership) {
  return absl::make_unique<TopicsService>(gate, std::move(pin), membership);
}

}  // namespace quorate::broker
