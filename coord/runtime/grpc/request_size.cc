#include "coord/runtime/grpc/request_size.h"

#include <cstdint>

#include "absl/strings/str_cat.h"
#include "google/protobuf/io/coded_stream.h"
#include "google/protobuf/wire_format.h"
#include "google/protobuf/wire_format_lite.h"
#include "grpcpp/support/proto_buffer_reader.h"

namespace quorate {
namespace {

using google::protobuf::Descriptor;
using google::protobuf::FieldDescriptor;
using google::protobuf::internal::WireFormat;
using google::protobuf::internal::WireFormatLite;
using google::protobuf::io::CodedInputStream;

// This many bytes of packed numbers take about the memory of one element.
constexpr size_t kPackedBytesPerElement = 16;

// Adds the elements up to the input's current limit to `count`. Returns false
// if it stopped early, at malformed input or at too many elements.
bool Count(CodedInputStream& in, const Descriptor& type, size_t max_elements,
           size_t& count) {
  while (const uint32_t tag = in.ReadTag()) {
    if (count > max_elements) return false;
    const FieldDescriptor* field =
        type.FindFieldByNumber(WireFormatLite::GetTagFieldNumber(tag));
    const WireFormatLite::WireType wire = WireFormatLite::GetTagWireType(tag);
    // The parser keeps a field of another wire type as an unknown one.
    const bool is_known =
        field != nullptr &&
        wire == WireFormat::WireTypeForFieldType(field->type());
    if (is_known && field->message_type() != nullptr) {
      ++count;
      int size = 0;
      if (!in.ReadVarintSizeAsInt(&size)) return false;
      const auto [limit, depth_left] =
          in.IncrementRecursionDepthAndPushLimit(size);
      if (depth_left < 0 ||
          !Count(in, *field->message_type(), max_elements, count) ||
          !in.DecrementRecursionDepthAndPopLimit(limit)) {
        return false;
      }
      continue;
    }
    const int start = in.CurrentPosition();
    const bool is_skipped = WireFormatLite::SkipField(&in, tag);
    const auto bytes = static_cast<size_t>(in.CurrentPosition() - start);
    if (!is_known || field->is_repeated() ||
        field->containing_oneof() != nullptr)
      ++count;
    if (wire == WireFormatLite::WIRETYPE_START_GROUP) {
      count += bytes / 2;  // The most fields that it can hold.
    } else if (field != nullptr && field->is_packable()) {
      count += bytes / kPackedBytesPerElement;
    }
    if (!is_skipped) return false;
  }
  return true;
}

}  // namespace

absl::Status CheckElementCount(grpc::ByteBuffer& buffer, const Descriptor& type,
                               size_t max_elements) {
  // Every element takes at least two bytes.
  if (buffer.Length() <= 2 * max_elements) return absl::OkStatus();
  grpc::ProtoBufferReader reader(&buffer);
  CodedInputStream in(&reader);
  size_t count = 0;
  const bool is_complete =
      Count(in, type, max_elements, count) && in.ConsumedEntireMessage();
  if (count > max_elements) {
    return absl::InvalidArgumentError(absl::StrCat(
        "a request has at most ", max_elements,
        " elements, such as operations, ACL entries or partitions; this ",
        type.name(), " has more; send smaller requests"));
  }
  // The parser might read further than the count did.
  if (is_complete) return absl::OkStatus();
  return absl::InvalidArgumentError(
      absl::StrCat("expected a ", type.full_name(), "; found ", buffer.Length(),
                   " bytes that do not parse as one"));
}

}  // namespace quorate
