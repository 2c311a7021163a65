// Control: what brokers and their controller say to each other.

#ifndef QUORATE_BROKER_RPC_CONTROL_SERVICE_H_
#define QUORATE_BROKER_RPC_CONTROL_SERVICE_H_

#include <functional>
#include <memory>

#include "absl/status/status.h"
#include "broker/controller/image_receiver.h"
#include "broker/controller/membership.h"
#include "broker/data/data_plane.h"
#include "broker/image/cluster_image.h"
#include "broker/rpc/ensemble_pin.h"

namespace grpc {
class Service;
}  // namespace grpc

namespace quorate::broker {

class CallGate;

// `receiver`, `data` and `membership` must outlive it. `on_refused` is told of
// each command that was refused because of who gave it; on any thread.
std::unique_ptr<grpc::Service> MakeControlService(
    CallGate& gate, EnsemblePin pin, BrokerId id, ImageReceiver& receiver,
    const DataPlane& data, BrokerMembership& membership,
    std::function<void(const absl::Status&)> on_refused);

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_RPC_CONTROL_SERVICE_H_
