#include "broker/rpc/health_service.h"

#include <functional>
#include <memory>
#include <utility>

#include "broker/rpc/checked_service.h"
#include "proto/broker/v1/broker.grpc.pb.h"
#include "proto/health/v1/health.grpc.pb.h"
#include "proto/health/v1/health.pb.h"

namespace quorate::broker {
namespace {

namespace health = grpc::health::v1;

class HealthService final : public CheckedService<health::Health> {
 public:
  HealthService(CallGate& gate, std::function<bool()> is_ready)
      : CheckedService(gate), is_ready_(std::move(is_ready)) {
    CheckRequestsOf(&HealthService::Check);
  }

  grpc::ServerUnaryReactor* Check(
      grpc::CallbackServerContext* context,
      const health::HealthCheckRequest* request,
      health::HealthCheckResponse* response) override {
    grpc::ServerUnaryReactor* call = context->DefaultReactor();
    if (!request->service().empty() &&
        request->service() != v1::Broker::service_full_name()) {
      call->Finish({grpc::StatusCode::NOT_FOUND, "there is no such service"});
      return call;
    }
    response->set_status(is_ready_()
                             ? health::HealthCheckResponse::SERVING
                             : health::HealthCheckResponse::NOT_SERVING);
    call->Finish(grpc::Status::OK);
    return call;
  }

 private:
  const std::function<bool()> is_ready_;
};

}  // namespace

std::unique_ptr<grpc::Service> MakeHealthService(
    CallGate& gate, std::function<bool()> is_ready) {
  return std::make_unique<HealthService>(gate, std::move(is_ready));
}

}  // namespace quorate::broker
