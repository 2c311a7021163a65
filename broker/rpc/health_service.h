// HealthService: Check of gRPC's standard health service. Watch is
// unimplemented, which the protocol allows.

#ifndef QUORATE_BROKER_RPC_HEALTH_SERVICE_H_
#define QUORATE_BROKER_RPC_HEALTH_SERVICE_H_

#include <functional>
#include <memory>

#include "grpcpp/impl/service_type.h"

namespace quorate::broker {

class CallGate;

// Answers for "" and "quorate.broker.v1.Broker". `is_ready` is called on any
// thread.
std::unique_ptr<grpc::Service> MakeHealthService(
    CallGate& gate, std::function<bool()> is_ready);

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_RPC_HEALTH_SERVICE_H_
