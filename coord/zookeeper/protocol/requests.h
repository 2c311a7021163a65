// Decodes ZooKeeper's requests into the replica's.

#ifndef QUORATE_COORD_ZOOKEEPER_PROTOCOL_REQUESTS_H_
#define QUORATE_COORD_ZOOKEEPER_PROTOCOL_REQUESTS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/string_view.h"
#include "coord/replica/client_message.h"
#include "coord/zookeeper/protocol/jute.h"
#include "coord/zookeeper/protocol/opcodes.h"

namespace quorate::zookeeper {

struct Handshake {
  replica::Hello hello;  // without identities
  // Older clients omit the readOnly byte, and then reject an answer with one.
  bool has_read_only = false;
};

// Returns nullopt if the frame is malformed.
std::optional<Handshake> DecodeHandshake(absl::string_view frame);

// What must be remembered of a request to encode its reply.
struct ReplyForm {
  int32_t xid = 0;
  Opcode opcode = Opcode::kPing;
  std::vector<Opcode> ops = {};  // of a multi
  // The parts of the reply that do not depend on the replica's answer.
  int32_t error = 0;
  std::string body = {};
};

using RequestBody = decltype(replica::ClientRequest::body);

// Decodes the body of a request with the opcode `form.opcode`, and completes
// `form`. The caller checks in.ok() afterwards. A request that is answered
// without the tree becomes a Ping, which keeps its place among the replies.
RequestBody DecodeRequest(JuteReader& in, ReplyForm& form);

// Whether `bytes` is valid UTF-8, as the protobuf strings between members must
// be.
bool IsText(absl::string_view bytes);

}  // namespace quorate::zookeeper

#endif  // QUORATE_COORD_ZOOKEEPER_PROTOCOL_REQUESTS_H_
