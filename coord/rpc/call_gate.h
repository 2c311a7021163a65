// CallGate: has the gatekeeper judge every call that arrives, and knows who has
// calls open. Thread-safe.

#ifndef QUORATE_COORD_RPC_CALL_GATE_H_
#define QUORATE_COORD_RPC_CALL_GATE_H_

#include <cstdint>
#include <memory>

#include "absl/base/thread_annotations.h"
#include "absl/container/flat_hash_set.h"
#include "absl/strings/string_view.h"
#include "absl/synchronization/mutex.h"
#include "coord/rpc/server_call.h"
#include "coord/rpc/uploads.h"
#include "coord/runtime/tls/gatekeeper.h"

namespace quorate::rpc {

class CallGate {
 public:
  CallGate(Gatekeeper& gatekeeper, Uploads& uploads)
      : gatekeeper_(gatekeeper), uploads_(uploads) {}

  // Returns the call if it may proceed. Otherwise answers it, and returns null.
  std::unique_ptr<ServerCall::Parts> Admit(
      absl::string_view method, std::unique_ptr<ServerCall::Parts> call);
  void Forget(ServerCall::Parts& call);

  // Call it once TLS is required.
  void CancelPlaintextCalls();
  bool HasTlsCallFromMember(uint64_t id) const;

  Gatekeeper& gatekeeper() const { return gatekeeper_; }

 private:
  Gatekeeper& gatekeeper_;
  Uploads& uploads_;
  mutable absl::Mutex mutex_;
  // Empty on a member without a certificate.
  absl::flat_hash_set<ServerCall::Parts*> open_ ABSL_GUARDED_BY(mutex_);
};

}  // namespace quorate::rpc

#endif  // QUORATE_COORD_RPC_CALL_GATE_H_
