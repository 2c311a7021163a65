// Encodes messages for a peer into gRPC's buffers, which refer to the payloads
// of large records instead of copying them for each follower.

#ifndef QUORATE_COORD_RPC_PEER_BATCH_BUFFER_H_
#define QUORATE_COORD_RPC_PEER_BATCH_BUFFER_H_

#include <grpcpp/support/byte_buffer.h>

#include <cstddef>
#include <cstdint>
#include <vector>

#include "coord/rpc/codec/peer_codec.h"

namespace quorate::rpc {

// Returns how many envelopes were left out because they cannot be encoded.
// REQUIRES: there is at least one, and all have the same sender.
size_t EncodePeerBatch(std::vector<AnyEnvelope> envelopes,
                       uint64_t from_first_id, grpc::ByteBuffer& buffer);

}  // namespace quorate::rpc

#endif  // QUORATE_COORD_RPC_PEER_BATCH_BUFFER_H_
