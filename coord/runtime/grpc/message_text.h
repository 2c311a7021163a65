// Messages as text that is the same with every version of Protobuf.

#ifndef QUORATE_COORD_RUNTIME_GRPC_MESSAGE_TEXT_H_
#define QUORATE_COORD_RUNTIME_GRPC_MESSAGE_TEXT_H_

#include <optional>
#include <string>

#include "google/protobuf/message.h"

namespace quorate {

// Returns the request as one line of at most 1,000 bytes, for the audit log.
std::string AuditedText(const google::protobuf::Message& request);

// Returns JSON with the proto's own field names, including the fields that have
// their default value; or nothing if JSON cannot express the message.
std::optional<std::string> JsonText(const google::protobuf::Message& message);

}  // namespace quorate

#endif  // QUORATE_COORD_RUNTIME_GRPC_MESSAGE_TEXT_H_
