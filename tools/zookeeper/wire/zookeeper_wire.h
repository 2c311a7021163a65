// The messages of ZooKeeper's client protocol that the load generator and the
// probe use.

#ifndef QUORATE_TOOLS_ZOOKEEPER_WIRE_ZOOKEEPER_WIRE_H_
#define QUORATE_TOOLS_ZOOKEEPER_WIRE_ZOOKEEPER_WIRE_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "absl/strings/string_view.h"
#include "coord/zookeeper/protocol/jute.h"
#include "coord/zookeeper/protocol/opcodes.h"

namespace quorate::tools::zookeeper_wire {

using Type = zookeeper::Opcode;

// Xids that are no request's.
inline constexpr int32_t kWatchXid = -1;
inline constexpr int32_t kPingXid = -2;

// What a client needs to resume its session on another connection.
struct Session {
  int64_t id = 0;  // 0 asks for a new session
  std::string password = std::string(16, '\0');
  int64_t last_zxid = 0;
};

// Appends messages to a buffer.
class Writer {
 public:
  explicit Writer(std::string& out) : out_(out) {}

  void Connect(int32_t timeout_ms, const Session& session = {});
  void Ping() { Empty(kPingXid, Type::kPing); }
  void Close(int32_t xid) { Empty(xid, Type::kCloseSession); }
  void Sync(int32_t xid, absl::string_view path);
  // A read of one znode, without a watch.
  void Read(int32_t xid, Type type, absl::string_view path);
  void Create(int32_t xid, absl::string_view path, absl::string_view data);
  void SetData(int32_t xid, absl::string_view path, absl::string_view data);
  // Several changes in one txn.
  void BeginMulti(int32_t xid);
  void SetInMulti(absl::string_view path, absl::string_view data);
  void CreateInMulti(absl::string_view path, absl::string_view data);
  void DeleteInMulti(absl::string_view path);
  void EndMulti();
  // Persistent, of the znode alone.
  void AddWatch(int32_t xid, absl::string_view path);

  // The echo's answers: successes that are as long as a server's.
  void BlankSession();
  // REQUIRES: `request` has at least its xid and type.
  void BlankReply(absl::string_view request, size_t data_bytes);

 private:
  void BeginMessage();
  void BeginInMulti(Type type);
  void CreateBody(absl::string_view path, absl::string_view data);
  void Begin(int32_t xid, Type type);
  void End();
  void Empty(int32_t xid, Type type);

  std::string& out_;
  quorate::zookeeper::JuteWriter jute_{out_};
  size_t begin_ = 0;  // of the message's length
};

// The whole message at the start of `bytes`, without its length, and how many
// bytes it takes. Nothing: it is not complete yet. A length that cannot be
// (negative, or above 64 MiB) is one of no bytes that takes none.
std::optional<std::pair<absl::string_view, size_t>> NextMessage(
    absl::string_view bytes);

struct Reply {
  int32_t xid = 0;
  int64_t zxid = 0;
  int32_t error = 0;  // 0: it succeeded
};
// Nothing: it is too short.
std::optional<Reply> ParseReply(absl::string_view message);
// The answer to Connect(): nothing if the session has expired.
std::optional<Session> ParseConnected(absl::string_view message);

// "NoNode" for -101; "Error-7" for what has no name here.
std::string ErrorName(int32_t error);

}  // namespace quorate::tools::zookeeper_wire

#endif  // QUORATE_TOOLS_ZOOKEEPER_WIRE_ZOOKEEPER_WIRE_H_
