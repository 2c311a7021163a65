// Makes every gRPC channel, so that proxies, back-off, limits and credentials
// are set in one place.

#ifndef QUORATE_COORD_RUNTIME_GRPC_CHANNEL_H_
#define QUORATE_COORD_RUNTIME_GRPC_CHANNEL_H_

#include <memory>
#include <string>

#include "grpcpp/channel.h"
#include "grpcpp/support/channel_arguments.h"

namespace quorate {

enum class ChannelKind {
  // Tries to connect once. The client libraries choose when and where to retry.
  kClient,
  // These two reconnect by themselves, and quickly.
  kBetweenMembers,
  kBetweenBrokers,
};

// The channel has a connection of its own and ignores http_proxy.
std::shared_ptr<grpc::Channel> MakeGrpcChannel(
    const std::string& address, ChannelKind kind,
    grpc::ChannelArguments arguments = {});

// Pings a broker while a call waits, and gives up a connection that does not
// answer. Otherwise TCP's own back-off keeps a connection that was cut silent
// for up to two more minutes.
void SetBrokerKeepalive(grpc::ChannelArguments& arguments);

}  // namespace quorate

#endif  // QUORATE_COORD_RUNTIME_GRPC_CHANNEL_H_
