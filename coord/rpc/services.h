// The gRPC services of one member.

#ifndef QUORATE_COORD_RPC_SERVICES_H_
#define QUORATE_COORD_RPC_SERVICES_H_

#include <memory>

#include "coord/rpc/context.h"
#include "coord/rpc/peer/peer_transport.h"
#include "coord/rpc/service.h"

namespace quorate::rpc {

// For clients, operators and peers. They hold `context`, as does all that they
// start, for as long as it lives.
std::shared_ptr<Service> MakeCoordService(
    const std::shared_ptr<Context>& context);
std::shared_ptr<Service> MakeAdminService(
    const std::shared_ptr<Context>& context);
std::shared_ptr<Service> MakePeerService(
    const std::shared_ptr<Context>& context,
    const std::shared_ptr<PeerTransport>& peers);

}  // namespace quorate::rpc

#endif  // QUORATE_COORD_RPC_SERVICES_H_
