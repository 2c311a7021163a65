// Refuses a request that would take too much memory once it is parsed.
//
// An empty element of a repeated field takes two bytes on the wire and up to a
// few hundred in memory, so a limit on the message's length is not enough.

#ifndef QUORATE_COORD_RUNTIME_GRPC_REQUEST_SIZE_H_
#define QUORATE_COORD_RUNTIME_GRPC_REQUEST_SIZE_H_

#include <cstddef>

#include "absl/status/status.h"
#include "google/protobuf/descriptor.h"
#include "grpcpp/support/byte_buffer.h"

namespace quorate {

// Counts nested messages, repeated elements and unknown fields, at all levels.
inline constexpr size_t kMaxRequestElements = 500'000;

// Returns InvalidArgument if `buffer`, read as a `type`, has more elements.
// Allocates nothing for them. A long malformed message may be refused too.
absl::Status CheckElementCount(grpc::ByteBuffer& buffer,
                               const google::protobuf::Descriptor& type,
                               size_t max_elements = kMaxRequestElements);

}  // namespace quorate

#endif  // QUORATE_COORD_RUNTIME_GRPC_REQUEST_SIZE_H_
