// GrpcServer: makes every gRPC server, so that limits and credentials are set
// in one place. Its connections come from a Listener.

#ifndef QUORATE_COORD_RUNTIME_GRPC_SERVER_H_
#define QUORATE_COORD_RUNTIME_GRPC_SERVER_H_

#include <cstddef>
#include <functional>
#include <memory>
#include <string>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "coord/runtime/listener.h"
#include "coord/runtime/tls/gatekeeper.h"
#include "grpcpp/resource_quota.h"
#include "grpcpp/server.h"
#include "grpcpp/server_builder.h"

namespace quorate {

struct GrpcServerOptions {
  std::string address;  // "host:port"; port 0 picks a free one
  int max_receive_bytes = 0;
  int max_send_bytes = -1;  // -1: no limit
  // Detects a client whose process hangs, at the cost of a timer for each
  // message. The kernel detects a vanished machine either way.
  bool ping_clients = false;
  // If set, it sees each new socket before gRPC does, on the listener's thread.
  std::function<void(int socket)> on_connection = nullptr;
  // gRPC gathers a whole message before it checks its size, and resets
  // arbitrary streams when it holds more than this.
  size_t max_memory_bytes = size_t{256} << 20;
  // If it has a certificate, the port also serves TLS. The services must have
  // it judge every call.
  const Gatekeeper* gatekeeper = nullptr;  // required
};

// Not thread-safe.
class GrpcServer {
 public:
  // `add_services` is called only if the port could be opened. Returns
  // InvalidArgument for a malformed address, or Unavailable with the reason.
  static absl::StatusOr<std::unique_ptr<GrpcServer>> Start(
      const GrpcServerOptions& options,
      absl::FunctionRef<void(grpc::ServerBuilder&)> add_services);
  ~GrpcServer() { Shutdown(); }

  int port() const { return port_; }

  // gRPC resets streams when its memory runs out. This adds room for so many
  // that stay open, such as sessions. Thread-safe.
  void MakeRoomForStreams(size_t count);

  // Closes the port, gives open calls a moment to finish, and cancels the rest.
  void Shutdown();

 private:
  GrpcServer() = default;

  int port_ = 0;
  size_t max_memory_bytes_ = 0;
  grpc::ResourceQuota quota_;
  std::unique_ptr<grpc::Server> server_;
  std::unique_ptr<grpc::experimental::ExternalConnectionAcceptor> plaintext_;
  std::unique_ptr<grpc::experimental::ExternalConnectionAcceptor> tls_;
  std::unique_ptr<Listener> listener_;  // null after Shutdown()
};

}  // namespace quorate

#endif  // QUORATE_COORD_RUNTIME_GRPC_SERVER_H_
