// Listener: accepts TCP connections and hands them to a server.
//
// Every port of a program is opened this way, so that all of them behave alike:
//
// - Connections never take the last file descriptors. A client that is turned
//   away tries another member, but a log that cannot open its next segment
//   stops the member. Idle connections make way first (idle_connections.h).
// - A failed accept() is tried again. gRPC 1.51 would never listen again
//   (https://github.com/grpc/grpc/pull/33656).
// - The kernel detects clients that vanish without closing their connection.

#ifndef QUORATE_COORD_RUNTIME_LISTENER_H_
#define QUORATE_COORD_RUNTIME_LISTENER_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <thread>
#include <vector>

#include "absl/status/statusor.h"
#include "coord/runtime/host_port.h"

struct addrinfo;

namespace quorate {

class Listener {
 public:
  // Takes ownership of a non-blocking socket. Runs on the listener's thread.
  using Handler = std::function<void(int connection)>;

  // The kernel ends a connection whose peer takes nothing for this long.
  static constexpr int kUserTimeoutMs = 20'000;

  // Binds every address of the host that this machine has; the host "::" means
  // all interfaces, for IPv4 too. Returns Unavailable, with the reason.
  static absl::StatusOr<std::unique_ptr<Listener>> Open(
      const server::HostPort& address);
  // Closes the port, and returns when the handler is no longer running.
  ~Listener();
  Listener(const Listener&) = delete;
  Listener& operator=(const Listener&) = delete;

  // Call once. Connections that arrive earlier wait in the kernel.
  // With `tls`, the first byte of a connection decides which handler gets it.
  void Start(Handler plaintext, Handler tls = nullptr);

  int port() const { return port_; }

 private:
  explicit Listener(uint16_t port) : port_(port) {}

  // Returns 0 or an errno.
  int Bind(const addrinfo& address);
  void Run(const Handler& handler);

  uint16_t port_;
  std::vector<int> sockets_;
  int stop_event_ = -1;
  std::thread thread_;
};

}  // namespace quorate

#endif  // QUORATE_COORD_RUNTIME_LISTENER_H_
