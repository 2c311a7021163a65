#include "coord/rpc/call_gate.h"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "coord/rpc/grpc_status.h"
#include "coord/runtime/grpc/credentials.h"
#include "coord/runtime/tls/access.h"

namespace quorate::rpc {
namespace {

// Reads nothing of the request.
class DeniedCall final : public ServerCall {
 public:
  DeniedCall(std::unique_ptr<Parts> parts, const absl::Status& why)
      : ServerCall(std::move(parts)) {
    Finish(ToGrpcStatus(why));
  }

 private:
  void OnReadDone(bool) override {}
  void OnWriteDone(bool) override {}
  void OnCancel() override {}
  void OnDone() override { delete this; }
};

}  // namespace

std::unique_ptr<ServerCall::Parts> CallGate::Admit(
    absl::string_view method, std::unique_ptr<ServerCall::Parts> call) {
  call->method = method;
  call->remote = RemoteOf(call->context);
  call->upload = uploads_.MeterOf(call->remote.address);
  call->upload->CountCall();
  // Under the lock, so that no plaintext call slips past
  // CancelPlaintextCalls().
  const absl::MutexLock lock(&mutex_);
  if (const absl::Status admitted = gatekeeper_.Admit(method, call->remote);
      !admitted.ok()) {
    new DeniedCall(std::move(call), admitted);
    return nullptr;
  }
  call->is_audited = AccessTo(method).IsForOperatorsOnly();
  if (gatekeeper_.has_tls()) open_.insert(call.get());
  return call;
}

void CallGate::Forget(ServerCall::Parts& call) {
  const absl::MutexLock lock(&mutex_);
  open_.erase(&call);
}

void CallGate::CancelPlaintextCalls() {
  const absl::MutexLock lock(&mutex_);
  for (ServerCall::Parts* call : open_) {
    if (!call->remote.uses_tls && !AccessTo(call->method).IsOpen())
      call->context.TryCancel();
  }
}

bool CallGate::HasTlsCallFromMember(uint64_t id) const {
  const absl::MutexLock lock(&mutex_);
  return std::ranges::any_of(open_, [id](const ServerCall::Parts* call) {
    const auto& principal = call->remote.principal;
    return principal && principal->role == Role::kMember &&
           (call->claimed_member == id ||
            (!principal->has_any_id && principal->id == id));
  });
}

}  // namespace quorate::rpc
