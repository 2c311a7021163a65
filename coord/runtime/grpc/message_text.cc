#include "coord/runtime/grpc/message_text.h"

#include <cstddef>
#include <optional>
#include <string>

#include "google/protobuf/stubs/common.h"
#include "google/protobuf/text_format.h"
#include "google/protobuf/util/json_util.h"

namespace quorate {

// Not ShortDebugString(), to which current versions add a varying marker.
std::string AuditedText(const google::protobuf::Message& request) {
  constexpr size_t kMaxBytes = 1'000;
  google::protobuf::TextFormat::Printer printer;
  printer.SetSingleLineMode(true);
  std::string text;
  if (!printer.PrintToString(request, &text)) return "";
  if (text.ends_with(' ')) text.pop_back();
  return text.substr(0, kMaxBytes);
}

std::optional<std::string> JsonText(const google::protobuf::Message& message) {
  google::protobuf::util::JsonPrintOptions options;
#if GOOGLE_PROTOBUF_VERSION >= 5026000
  options.always_print_fields_with_no_presence = true;
#else
  options.always_print_primitive_fields = true;
#endif
  options.preserve_proto_field_names = true;
  std::string text;
  if (!google::protobuf::util::MessageToJsonString(message, &text, options)
           .ok())
    return std::nullopt;
  return text;
}

}  // namespace quorate
