// Encodes messages for clients into gRPC's buffers, which refer to the bytes of
// shared answers instead of copying them. Thread-safe.

#ifndef QUORATE_COORD_RPC_REPLY_BUFFER_H_
#define QUORATE_COORD_RPC_REPLY_BUFFER_H_

#include <grpcpp/support/byte_buffer.h>

#include <vector>

#include "absl/status/status.h"
#include "coord/base/ids.h"
#include "coord/replica/client_message.h"

namespace quorate::rpc {

// Both return Internal if the result is longer than Protobuf allows.
absl::Status EncodeServerFrame(std::vector<replica::ServerMessage> messages,
                               grpc::ByteBuffer& buffer);
absl::Status EncodeCallResponse(EnsembleId ensemble, replica::Reply reply,
                                grpc::ByteBuffer& buffer);

}  // namespace quorate::rpc

#endif  // QUORATE_COORD_RPC_REPLY_BUFFER_H_
