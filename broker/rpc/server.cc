#include "broker/rpc/server.h"

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/memory/memory.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/grpc/server.h"
#include "grpcpp/ext/proto_server_reflection_plugin.h"
#include "grpcpp/impl/service_type.h"

namespace quorate::broker {

constexpr int kMaxMessageBytes = 16 << 20;

absl::StatusOr<std::unique_ptr<Server>> Server::Start(
    const std::string& listen_address,
    std::vector<std::unique_ptr<grpc::Service>> services,
    const Gatekeeper& gatekeeper) {
  auto server = absl::WrapUnique(new Server(std::move(services)));
  grpc::reflection::InitProtoReflectionServerBuilderPlugin();
  const GrpcServerOptions options = {.address = listen_address,
                                     .max_receive_bytes = kMaxMessageBytes,
                                     .max_send_bytes = kMaxMessageBytes,
                                     .ping_clients = true,
                                     .gatekeeper = &gatekeeper};
  const auto add_services = [&server](grpc::ServerBuilder& builder) {
    for (const auto& service : server->services_) {
      builder.RegisterService(service.get());
    }
  };
  ASSIGN_OR_RETURN(server->grpc_, GrpcServer::Start(options, add_services));
  server->port_ = server->grpc_->port();
  return server;
}

Server::Server(std::vector<std::unique_ptr<grpc::Service>> services)
    : services_(std::move(services)) {}

Server::~Server() = default;

// gRPC waits for the last callback only when its server is destroyed.
void Server::Shutdown() { grpc_.reset(); }

}  // namespace quorate::broker
