// SlicedMessage: an encoded proto that refers to its large fields instead of
// copying them, which Protobuf's own encoder cannot do.
//
// Fields may come in any order, so it is built from the inside out. Encoded
// protos in a row parse as one that has the fields of all.

#ifndef QUORATE_COORD_RPC_SLICED_MESSAGE_H_
#define QUORATE_COORD_RPC_SLICED_MESSAGE_H_

#include <google/protobuf/message_lite.h>
#include <grpcpp/support/byte_buffer.h>
#include <grpcpp/support/slice.h>

#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"

namespace quorate::rpc {

// Returns the tag and the length of a field that holds bytes or a message.
std::string FieldHeader(int number, size_t length);

class SlicedMessage {
 public:
  SlicedMessage() = default;
  // Keeps `owner` for as long as gRPC needs its `bytes`.
  SlicedMessage(absl::string_view bytes, std::shared_ptr<const void> owner);

  void Prepend(const google::protobuf::MessageLite& fields);
  void Append(SlicedMessage fields);
  // Makes the message a field of `outer`, which has the other fields.
  void Nest(int number, const google::protobuf::MessageLite& outer);

  // Puts the message into `buffer`, followed by the fields of `rest`. Returns
  // Internal if that is longer than Protobuf allows.
  absl::Status Finish(const google::protobuf::MessageLite& rest,
                      grpc::ByteBuffer& buffer) &&;

 private:
  std::string head_;  // precedes the slices
  std::vector<grpc::Slice> slices_;
  size_t slice_bytes_ = 0;
};

}  // namespace quorate::rpc

#endif  // QUORATE_COORD_RPC_SLICED_MESSAGE_H_
