#include "coord/rpc/sliced_message.h"

#include <google/protobuf/io/coded_stream.h>

#include <array>
#include <climits>
#include <cstdint>
#include <utility>

#include "absl/strings/str_cat.h"
#include "coord/rpc/byte_buffer.h"

namespace quorate::rpc {

std::string FieldHeader(int number, size_t length) {
  using Stream = google::protobuf::io::CodedOutputStream;
  constexpr uint32_t kLengthDelimited = 2;
  std::array<uint8_t, 16> bytes = {};
  uint8_t* end = Stream::WriteTagToArray(
      static_cast<uint32_t>(number) << 3 | kLengthDelimited, bytes.data());
  return {bytes.data(), Stream::WriteVarint64ToArray(length, end)};
}

SlicedMessage::SlicedMessage(absl::string_view bytes,
                             std::shared_ptr<const void> owner)
    : slice_bytes_(bytes.size()) {
  using Owner = std::shared_ptr<const void>;
  if (bytes.empty()) return;
  slices_.emplace_back(
      const_cast<char*>(bytes.data()), bytes.size(),
      [](void* kept) { delete static_cast<Owner*>(kept); },
      new Owner(std::move(owner)));
}

void SlicedMessage::Prepend(const google::protobuf::MessageLite& fields) {
  head_.insert(0, fields.SerializeAsString());
}

void SlicedMessage::Append(SlicedMessage fields) {
  if (!fields.head_.empty()) slices_.emplace_back(fields.head_);
  for (grpc::Slice& slice : fields.slices_) slices_.push_back(std::move(slice));
  slice_bytes_ += fields.head_.size() + fields.slice_bytes_;
}

void SlicedMessage::Nest(int number,
                         const google::protobuf::MessageLite& outer) {
  head_.insert(0, FieldHeader(number, head_.size() + slice_bytes_));
  Prepend(outer);
}

absl::Status SlicedMessage::Finish(const google::protobuf::MessageLite& rest,
                                   grpc::ByteBuffer& buffer) && {
  if (head_.empty() && slices_.empty()) return SerializeToBuffer(rest, buffer);
  const size_t rest_bytes = rest.ByteSizeLong();
  const size_t bytes = head_.size() + slice_bytes_ + rest_bytes;
  if (bytes > INT_MAX) {
    return absl::InternalError(
        absl::StrCat("a message of ", bytes, " bytes is too long to be sent"));
  }
  if (!head_.empty()) slices_.emplace(slices_.begin(), head_);
  if (rest_bytes > 0) slices_.emplace_back(rest.SerializeAsString());
  buffer = grpc::ByteBuffer(slices_.data(), slices_.size());
  return absl::OkStatus();
}

}  // namespace quorate::rpc
