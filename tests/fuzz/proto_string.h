// Protobuf's own verdict on UTF-8, against which ours is checked.

#ifndef QUORATE_TESTS_FUZZ_PROTO_STRING_H_
#define QUORATE_TESTS_FUZZ_PROTO_STRING_H_

#include <string>

#include "absl/strings/string_view.h"
#include "google/protobuf/wrappers.pb.h"

namespace quorate::fuzz {

inline bool ParsesAsProtoString(absl::string_view text) {
  google::protobuf::BytesValue sent;
  sent.set_value(std::string(text));
  return google::protobuf::StringValue().ParseFromString(
      sent.SerializeAsString());
}

}  // namespace quorate::fuzz

#endif  // QUORATE_TESTS_FUZZ_PROTO_STRING_H_
