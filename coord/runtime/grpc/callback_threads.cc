#include "coord/runtime/grpc/callback_threads.h"

#include <memory>

#include "absl/synchronization/notification.h"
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
  Anchor() {
    stub.UnaryCall(&context, "/nowhere", {}, &request, &response,
                   [this](const grpc::Status&) { ended.Notify(); });
  }
  ~Anchor() { ended.WaitForNotification(); }

  absl::Notification ended;
  grpc::GenericStub stub =
      grpc::GenericStub(grpc::CreateChannel("nowhere", /*creds=*/nullptr));
  grpc::ClientContext context;
  grpc::Slice nothing;
  grpc::ByteBuffer request = grpc::ByteBuffer(&nothing, 1);
  grpc::ByteBuffer response;
};

}  // namespace

std::shared_ptr<void> HoldCallbackThreads() {
  return std::make_shared<Anchor>();
}

void KeepCallbackThreads() {
  static const auto* const kept = new Anchor();  // for ever
  (void)kept;
}

}  // namespace quorate::broker
