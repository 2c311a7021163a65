#include "coord/runtime/grpc/callback_threads.h"

#include "grpcpp/client_context.h"
#include "grpcpp/create_channel.h"
#include "grpcpp/generic/generic_stub.h"
#include "grpcpp/support/byte_buffer.h"
#include "grpcpp/support/slice.h"
#include "grpcpp/support/status.h"

namespace quorate::broker {
namespace {

// A channel that uses the threads once it has made a call. Without credentials
// it leads nowhere: the call fails at once.
struct Anchor {
  grpc::GenericStub stub =
      grpc::GenericStub(grpc::CreateChannel("nowhere", /*creds=*/nullptr));
  grpc::ClientContext context;
  grpc::Slice nothing;
  grpc::ByteBuffer request = grpc::ByteBuffer(&nothing, 1);
  grpc::ByteBuffer response;
};

}  // namespace

void KeepCallbackThreads() {
  static const Anchor* const kept = [] {
    auto* anchor = new Anchor();  // for ever
    anchor->stub.UnaryCall(&anchor->context, "/nowhere", {}, &anchor->request,
                           &anchor->response, [](const grpc::Status&) {});
    return anchor;
  }();
  (void)kept;
}

}  // namespace quorate::broker
