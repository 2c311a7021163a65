// Ports of the loopback device for a local cluster.

#ifndef QUORATE_TOOLS_CLUSTER_PORT_H_
#define QUORATE_TOOLS_CLUSTER_PORT_H_

#include <cstdint>
#include <string>

#include "absl/status/statusor.h"
#include "tools/common/fd.h"

namespace quorate::tools {

// A port that AnyFree() passes over as long as this lives. Movable.
class HeldPort {
 public:
  uint16_t port() const { return port_; }
  // Lets go, so that who it was held for can listen. Somebody else may be
  // quicker: that one then finds it taken.
  void Release() { fd_.Close(); }
  // A socket that has the port, to listen on; this holds it no more.
  int TakeSocket() { return fd_.Release(); }

  // Some port that is free. It is none of those that the system gives to
  // outgoing connections, so that a member that was stopped finds it free
  // again. Local: there is none.
  static absl::StatusOr<HeldPort> AnyFree();

  // Holds `port`. A Listener can still open it, because both set SO_REUSEADDR.
  // Returns a Local error if the port is taken.
  static absl::StatusOr<HeldPort> Hold(uint16_t port);

 private:
  Fd fd_;
  uint16_t port_ = 0;
};

bool ConnectToLoopback(int fd, uint16_t port);

// Whether somebody listens at "127.0.0.1:port": a look that costs nothing, so
// that no connection of gRPC fails first and then waits.
bool Listens(const std::string& address);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_CLUSTER_PORT_H_
