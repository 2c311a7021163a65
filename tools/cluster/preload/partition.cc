// Preloaded into the members and brokers of a local cluster, so that they need
// no switch for partitions and the user no root. It registers a gRPC
// interceptor, which cancels every call to the port of a server on another
// side.
//
// Each server opens its own streams to its peers, so cutting the outgoing ones
// on both sides is enough. Clients call inwards and are not affected.

#include <fcntl.h>
#include <grpcpp/client_context.h>
#include <grpcpp/support/client_interceptor.h>
#include <grpcpp/support/interceptor.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cstdint>
#include <cstdlib>
#include <string>

#include "tools/cluster/preload/side_table.h"

namespace quorate::tools {
namespace {

namespace rpc = grpc::experimental;

// Set before main(). Another process changes the table at any time.
const volatile uint8_t* sides = nullptr;
uint16_t own_port = 0;

uint16_t ParsePort(const char* text) {
  return static_cast<uint16_t>(std::strtoul(text, nullptr, 10));
}

bool IsOnAnotherSide(const grpc::ClientContext& call) {
  if (sides[own_port] == 0) return false;
  // Until the call has a connection, this is the channel's target.
  const std::string peer = call.peer();
  const uint8_t side = sides[ParsePort(peer.c_str() + (peer.rfind(':') + 1))];
  return side != 0 && side != sides[own_port];
}

class Cutter final : public rpc::Interceptor {
 public:
  explicit Cutter(grpc::ClientContext& call) : call_(call) {}

  void Intercept(rpc::InterceptorBatchMethods* batch) override {
    if (batch->QueryInterceptionHookPoint(
            rpc::InterceptionHookPoints::PRE_SEND_MESSAGE) &&
        IsOnAnotherSide(call_)) {
      call_.TryCancel();
    }
    batch->Proceed();
  }

 private:
  grpc::ClientContext& call_;
};

class CutterFactory final : public rpc::ClientInterceptorFactoryInterface {
 public:
  rpc::Interceptor* CreateClientInterceptor(rpc::ClientRpcInfo* info) override {
    return new Cutter(*info->client_context());
  }
};

[[gnu::constructor]] void Install() {
  const char* path = std::getenv(kSideTableVariable);
  const char* port = std::getenv(kOwnPortVariable);
  if (path == nullptr || port == nullptr) return;
  const int fd = open(path, O_RDONLY | O_CLOEXEC);
  if (fd < 0) return;
  void* memory = mmap(nullptr, kSideTableBytes, PROT_READ, MAP_SHARED, fd, 0);
  close(fd);
  if (memory == MAP_FAILED) return;
  own_port = ParsePort(port);
  sides = static_cast<const uint8_t*>(memory);
  rpc::RegisterGlobalClientInterceptorFactory(new CutterFactory);
}

}  // namespace
}  // namespace quorate::tools
