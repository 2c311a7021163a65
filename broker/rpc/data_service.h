// Broker: metadata, producing and fetching, for clients and followers.

#ifndef QUORATE_BROKER_RPC_DATA_SERVICE_H_
#define QUORATE_BROKER_RPC_DATA_SERVICE_H_

#include <functional>
#include <memory>
#include <string>

#include "broker/data/data_plane.h"
#include "broker/data/outside.h"
#include "broker/image/cluster_image.h"
#include "broker/rpc/ensemble_pin.h"

namespace grpc {
class Service;
}  // namespace grpc

namespace quorate::broker {

class CallGate;

// What is referred to must outlive it. Unsafe, it answers in the name of the
// ensemble that the newest image is of. `waits_for`: what the broker does,
// while it has no image. `is_up_to_date`: the ensemble counts on it, and it was
// told so. Both on any thread.
std::unique_ptr<grpc::Service> MakeDataService(
    CallGate& gate, EnsemblePin pin, BrokerId id, DataPlane& data,
    ProducerIds& producer_ids, std::function<std::string()> waits_for,
    std::function<bool()> is_up_to_date);

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_RPC_DATA_SERVICE_H_
