// Channels: connections of clients to members, and to brokers.

#ifndef QUORATE_COORD_CLIENT_CHANNEL_H_
#define QUORATE_COORD_CLIENT_CHANNEL_H_

#include <memory>
#include <string>

#include "absl/status/status.h"
#include "coord/runtime/grpc/channel.h"
#include "coord/runtime/resolve.h"
#include "grpcpp/support/channel_arguments.h"

namespace grpc {
class Channel;
class Status;
}  // namespace grpc

namespace quorate::client {

// Connects in the background, once: a channel whose attempt has failed is of no
// use any more. Shares nothing with other channels, so that what one has failed
// to reach is tried at once by the next. `arguments`: besides its own. It waits
// up to 100 ms for the look-up of a name, and then uses the last answer.
std::shared_ptr<grpc::Channel> NewChannel(
    const std::string& endpoint, grpc::ChannelArguments arguments = {},
    const TlsCredentials* tls = nullptr,
    ChannelKind kind = ChannelKind::kClient,
    DeletedName deleted = DeletedName::kFails);

// With the ErrorDetail that it carries, if any.
absl::Status FromGrpc(const grpc::Status& status);

}  // namespace quorate::client

#endif  // QUORATE_COORD_CLIENT_CHANNEL_H_
