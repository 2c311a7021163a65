// The connections that this process may close when it runs out of file
// descriptors, so that idle ones cannot keep members, operators or probes out.
//
// Descriptors are shared by all ports, so there is one list for the process.
// All of this is thread-safe.

#ifndef QUORATE_COORD_RUNTIME_IDLE_CONNECTIONS_H_
#define QUORATE_COORD_RUNTIME_IDLE_CONNECTIONS_H_

#include <string>

#include "absl/strings/string_view.h"

namespace quorate {

// Lists a new connection. Its owner closes it as usual, without notice.
void AddClosableConnection(int socket);

// Shuts down the oldest listed connection that is not in use; its owner sees
// the end of input, and closes it. Returns false if there is none.
bool ShutDownIdleConnection();

// While one of these exists, the connection is in use.
class ConnectionInUse {
 public:
  // `peer` is the other end, as "192.0.2.1:1234" or "[::1]:1234".
  explicit ConnectionInUse(absl::string_view peer);
  ~ConnectionInUse();
  ConnectionInUse(const ConnectionInUse&) = delete;
  ConnectionInUse& operator=(const ConnectionInUse&) = delete;

 private:
  const std::string peer_;
};

}  // namespace quorate

#endif  // QUORATE_COORD_RUNTIME_IDLE_CONNECTIONS_H_
