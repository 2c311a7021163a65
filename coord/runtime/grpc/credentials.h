// All of gRPC's credentials, and what they tell about a caller.

#ifndef QUORATE_COORD_RUNTIME_GRPC_CREDENTIALS_H_
#define QUORATE_COORD_RUNTIME_GRPC_CREDENTIALS_H_

#include <memory>

#include "coord/runtime/tls/credentials.h"
#include "coord/runtime/tls/gatekeeper.h"
#include "coord/runtime/tls/principal.h"
#include "grpcpp/security/credentials.h"
#include "grpcpp/security/server_credentials.h"
#include "grpcpp/server_context.h"

namespace quorate {

// Accepts a server whose certificate the CA has signed for the role `server`.
// Only the rule member=host compares host names, so otherwise tunnels and
// changed addresses work.
std::shared_ptr<grpc::ChannelCredentials> MakeChannelCredentials(
    const TlsCredentials& own, Role server);

// Each handshake uses the gatekeeper's newest credentials. It only proves that
// a client holds the key of what it shows: Gatekeeper::Admit() must judge every
// call, which lets it say what is wrong, and to whom it happened.
std::shared_ptr<grpc::ServerCredentials> MakeServerCredentials(
    const Gatekeeper& gatekeeper);

Remote RemoteOf(const grpc::ServerContextBase& call);

}  // namespace quorate

#endif  // QUORATE_COORD_RUNTIME_GRPC_CREDENTIALS_H_
