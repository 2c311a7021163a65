// How the versions of gRPC differ in the time that they allow for a ping.

#ifndef QUORATE_COORD_RUNTIME_GRPC_PINGS_H_
#define QUORATE_COORD_RUNTIME_GRPC_PINGS_H_

#include "grpcpp/version_info.h"

namespace quorate {

// Current versions wait a minute for a keepalive ping, whatever its timeout,
// unless this undocumented argument is set too. Older versions ignore it.
inline constexpr char kPingTimeoutArgument[] = "grpc.http2.ping_timeout_ms";

// That argument also limits the pings that measure the bandwidth. They are sent
// while data arrives, and on a slow link the answer waits behind that data. So
// a connection with a ping timeout must not measure its bandwidth.
inline constexpr bool kBandwidthProbesTimeOut = GRPC_CPP_VERSION_MINOR >= 59;

}  // namespace quorate

#endif  // QUORATE_COORD_RUNTIME_GRPC_PINGS_H_
