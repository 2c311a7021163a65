// Service: the methods of one gRPC service, each with who serves its calls.

#ifndef QUORATE_COORD_RPC_SERVICE_H_
#define QUORATE_COORD_RPC_SERVICE_H_

#include <grpcpp/impl/service_type.h>

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/string_view.h"
#include "coord/rpc/loop.h"
#include "coord/rpc/server_call.h"

namespace quorate::rpc {

class Service final : public grpc::Service {
 public:
  // Makes a ServerCall of the parts, which owns itself. On the loop's thread.
  using Handler = std::function<void(std::unique_ptr<ServerCall::Parts>)>;

  // `name` as in its .proto: "quorate.coord.v1.Coord".
  explicit Service(absl::string_view name) : name_(name) {}

  // Before it is registered with a server.
  void Add(absl::string_view method, Handler handler);
  // Takes the calls that `gate` admits from now on. Once the server has
  // started.
  void Serve(Loop& loop, CallGate& gate);

 private:
  class Acceptor;
  struct Method {
    std::string path;  // gRPC keeps a pointer to it
    Handler handler;
  };

  const std::string name_;
  std::vector<std::unique_ptr<Method>> methods_;
};

}  // namespace quorate::rpc

#endif  // QUORATE_COORD_RPC_SERVICE_H_
