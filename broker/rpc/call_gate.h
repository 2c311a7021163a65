// CallGate: has the gatekeeper judge each call to a broker. Thread-safe.

#ifndef QUORATE_BROKER_RPC_CALL_GATE_H_
#define QUORATE_BROKER_RPC_CALL_GATE_H_

#include <atomic>
#include <string>

#include "absl/status/status.h"
#include "coord/runtime/tls/gatekeeper.h"
#include "google/protobuf/message.h"
#include "grpcpp/server_context.h"

namespace quorate::broker {

class CallGate {
 public:
  // With a certificate, plaintext has to wait for the first RequireTls().
  explicit CallGate(Gatekeeper& gatekeeper) : gatekeeper_(gatekeeper) {
    gatekeeper.RequireTls(gatekeeper.has_tls());
  }

  // Takes the ensemble's setting, and returns whether it is news.
  bool RequireTls(bool required);

  absl::Status Admit(const std::string& method,
                     const grpc::ServerContextBase& call,
                     const google::protobuf::Message& request);

 private:
  Gatekeeper& gatekeeper_;
  std::atomic<bool> knows_requirement_ = false;
};

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_RPC_CALL_GATE_H_
