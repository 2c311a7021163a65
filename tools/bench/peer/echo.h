// Echo: answers ZooKeeper's requests with frames as long as a server's, and
// does nothing else. No server can be faster on the same connections.

#ifndef QUORATE_TOOLS_BENCH_PEER_ECHO_H_
#define QUORATE_TOOLS_BENCH_PEER_ECHO_H_

#include <cstddef>

#include "absl/status/status.h"
#include "coord/runtime/host_port.h"

namespace quorate::tools {

// Every znode that is read has `data_bytes`. Returns only if it cannot start.
absl::Status ServeEcho(const server::HostPort& address, size_t data_bytes);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_BENCH_PEER_ECHO_H_
