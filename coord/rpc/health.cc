#include "coord/rpc/health.h"

#include <grpcpp/support/byte_buffer.h>
#include <grpcpp/support/status.h>

#include <memory>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "coord/host/deliveries.h"
#include "coord/replica/client_message.h"
#include "coord/rpc/byte_buffer.h"
#include "coord/rpc/context.h"
#include "coord/rpc/grpc_status.h"
#include "coord/rpc/one_request_call.h"
#include "coord/rpc/server_call.h"
#include "coord/rpc/service.h"
#include "coord/rpc/unary_call.h"
#include "proto/health/v1/health.pb.h"

namespace quorate::rpc {

using grpc::health::v1::HealthCheckRequest;
using grpc::health::v1::HealthCheckResponse;

// One Health.Watch. All of it happens on the loop's thread. It is a Receiver
// only so that a server that shuts down ends it.
class HealthWatch final : public OneRequestCall,
                          public Receiver,
                          public std::enable_shared_from_this<HealthWatch> {
 public:
  static void Start(std::shared_ptr<Health> health,
                    std::unique_ptr<Parts> parts) {
    auto watch =
        std::make_shared<HealthWatch>(std::move(health), std::move(parts));
    watch->self_ = watch;
    watch->context().deliveries.Add(watch->id_, watch);
    watch->ReadRequest();
  }

  HealthWatch(std::shared_ptr<Health> health, std::unique_ptr<Parts> parts)
      : OneRequestCall(health->context_->awaited, std::move(parts)),
        health_(std::move(health)),
        id_(context().deliveries.MintId()) {}

  // The status may have changed.
  void Tell() {
    const HealthCheckResponse::ServingStatus now =
        !is_known_           ? HealthCheckResponse::SERVICE_UNKNOWN
        : health_->serving() ? HealthCheckResponse::SERVING
                             : HealthCheckResponse::NOT_SERVING;
    if (writing_ || finished_ || now == told_) return;
    told_ = now;
    writing_ = true;
    HealthCheckResponse response;
    response.set_status(now);
    grpc::ByteBuffer bytes;
    SerializeToBuffer(response, bytes).IgnoreError();  // a short one fits
    StartWrite(bytes);
  }

  Next Keep(replica::ServerMessage) override { return Next::kNothing; }
  void Flush() override {}
  void End(const absl::Status& why) override {
    context().loop.Add(
        [self = shared_from_this(), why] { self->FinishBy(why); });
  }

 private:
  Context& context() { return *health_->context_; }

  void FinishBy(const absl::Status& why) {
    if (finished_) return;
    finished_ = true;
    Finish(ToGrpcStatus(why));
  }

  void OnRequest(grpc::ByteBuffer& bytes) override {
    HealthCheckRequest request;
    const absl::Status parsed = ParseBuffer(bytes, request);
    if (!parsed.ok()) return FinishBy(parsed);
    is_known_ = health_->Knows(request.service());
    health_->watches_.insert(this);
    Tell();
  }
  void OnNoRequest() override {
    FinishBy(absl::InvalidArgumentError("Watch has one request; found none"));
  }
  void OnWriteDone(bool) override {
    writing_ = false;
    Tell();
  }
  void OnCancel() override {
    FinishBy(absl::CancelledError("the caller has given up"));
  }
  void OnDone() override {
    health_->watches_.erase(this);
    context().deliveries.Remove(id_);
    self_.reset();  // may be the last
  }

  const std::shared_ptr<Health> health_;
  const replica::ConnectionId id_;
  std::shared_ptr<HealthWatch> self_;  // until OnDone()
  bool is_known_ = false;
  bool writing_ = false;
  bool finished_ = false;
  HealthCheckResponse::ServingStatus told_ = HealthCheckResponse::UNKNOWN;
};

void Health::SetServing(bool serving) {
  serving_ = serving;
  TellWatches();
}

void Health::StopServing() {
  stopped_ = true;
  TellWatches();
}

void Health::TellWatches() {
  context_->loop.Add([self = shared_from_this()] {
    for (HealthWatch* watch : self->watches_) watch->Tell();
  });
}

std::shared_ptr<Service> Health::MakeService() {
  using Check = UnaryCall<HealthCheckResponse>;
  auto service = std::make_shared<Service>("grpc.health.v1.Health");
  const auto answer = [health = shared_from_this()](const Check::Ptr& call,
                                                    grpc::ByteBuffer& bytes) {
    HealthCheckRequest request;
    const absl::Status parsed = ParseBuffer(bytes, request);
    if (!parsed.ok()) return call->Answer(parsed);
    if (!health->Knows(request.service())) {
      return call->Answer(absl::NotFoundError(
          absl::StrCat("there is no service ", request.service())));
    }
    HealthCheckResponse response;
    response.set_status(health->serving() ? HealthCheckResponse::SERVING
                                          : HealthCheckResponse::NOT_SERVING);
    call->Answer(response);
  };
  service->Add("Check", [context = context_,
                         answer](std::unique_ptr<ServerCall::Parts> parts) {
    Check::Start(*context, std::move(parts), answer);
  });
  service->Add("Watch", [health = shared_from_this()](
                            std::unique_ptr<ServerCall::Parts> parts) {
    HealthWatch::Start(health, std::move(parts));
  });
  return service;
}

}  // namespace quorate::rpc
