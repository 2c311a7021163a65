// How everybody who calls a broker notices that its connection is dead.

#ifndef QUORATE_COORD_RUNTIME_GRPC_KEEPALIVE_H_
#define QUORATE_COORD_RUNTIME_GRPC_KEEPALIVE_H_

#include "grpc/grpc.h"
#include "grpcpp/support/channel_arguments.h"

namespace quorate::broker {

// While a call waits, the broker is asked for signs of life; a connection
// without them is given up. Else one that was cut for a while stays silent for
// up to two minutes more: so long the system waits to send again. Brokers
// permit two such pings a second (server.cc).
inline void SetKeepalive(grpc::ChannelArguments& arguments) {
  arguments.SetInt(GRPC_ARG_KEEPALIVE_TIME_MS, 3'000);
  arguments.SetInt(GRPC_ARG_KEEPALIVE_TIMEOUT_MS, 5'000);
  // Also during a call that takes long.
  arguments.SetInt(GRPC_ARG_HTTP2_MAX_PINGS_WITHOUT_DATA, 0);
}

}  // namespace quorate::broker

#endif  // QUORATE_COORD_RUNTIME_GRPC_KEEPALIVE_H_
