// Makes every gRPC channel, so that proxies, back-off, limits and credentials
// are set in one place.

#ifndef QUORATE_COORD_RUNTIME_GRPC_CHANNEL_H_
#define QUORATE_COORD_RUNTIME_GRPC_CHANNEL_H_

#include <memory>
#include <string>
#include <vector>

#include "coord/runtime/tls/credentials.h"
#include "grpcpp/channel.h"
#include "grpcpp/support/channel_arguments.h"

namespace quorate {

inline constexpr int kAddressAttemptMs = 500;

enum class ChannelKind {
  // These try to connect once. The client libraries choose when and where to
  // retry. kClient tries the addresses of a name in turn, each for
  // kAddressAttemptMs. The other two try all at once, wait for slow servers,
  // and keep a connection to each address that answers.
  kClient,
  kSlowClient,
  kBrokerClient,
  // These two reconnect by themselves, and take turns among the addresses of a
  // name. See PeerChannel.
  kBetweenMembers,
  kBetweenBrokers,
};

// gRPC's retry layer resends a call that no server has seen, as after a GOAWAY.
// But in gRPC 1.51 it may never end a stream that is cancelled while its
// connection fails. Only kClient and kSlowClient have that layer, so pass these
// arguments if they carry a session's stream.
grpc::ChannelArguments WithoutRetries(grpc::ChannelArguments arguments = {});

// The channel has a connection of its own and ignores http_proxy. Without `tls`
// it is in plaintext.
std::shared_ptr<grpc::Channel> MakeGrpcChannel(
    const std::string& address, ChannelKind kind,
    const TlsCredentials* tls = nullptr);

// The same, but the channel connects to `resolved`, the IP:PORT addresses of
// the name in `address`, and never looks it up. If there are none, gRPC does.
std::shared_ptr<grpc::Channel> MakeResolvedChannel(
    const std::string& address, const std::vector<std::string>& resolved,
    ChannelKind kind, const TlsCredentials* tls,
    grpc::ChannelArguments arguments = {});

}  // namespace quorate

#endif  // QUORATE_COORD_RUNTIME_GRPC_CHANNEL_H_
