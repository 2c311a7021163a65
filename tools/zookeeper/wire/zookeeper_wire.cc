#include "tools/zookeeper/wire/zookeeper_wire.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"

namespace quorate::tools::zookeeper_wire {
namespace {

using quorate::zookeeper::JuteReader;
using quorate::zookeeper::JuteWriter;

constexpr size_t kStatBytes = 68;
constexpr int32_t kAllPermissions = 31;
constexpr int32_t kAnyVersion = -1;
constexpr int32_t kMaxMessageBytes = 64 << 20;
// Persistent watches of one znode, in AddWatch.
constexpr int32_t kPersistent = 0;

}  // namespace

void Writer::BeginMessage() {
  begin_ = out_.size();
  jute_.Int(0);  // the length, once it is known
}

void Writer::Begin(int32_t xid, Type type) {
  BeginMessage();
  jute_.Int(xid);
  jute_.Int(static_cast<int32_t>(type));
}

void Writer::End() {
  std::string length;
  JuteWriter(length).Count(out_.size() - begin_ - 4);
  length.copy(out_.data() + begin_, length.size());
}

void Writer::Empty(int32_t xid, Type type) {
  Begin(xid, type);
  End();
}

void Writer::Connect(int32_t timeout_ms, const Session& session) {
  BeginMessage();
  jute_.Int(0);  // version of the protocol
  jute_.Long(session.last_zxid);
  jute_.Int(timeout_ms);
  jute_.Long(session.id);
  jute_.String(session.password);
  jute_.Bool(false);  // not read-only
  End();
}

void Writer::Sync(int32_t xid, absl::string_view path) {
  Begin(xid, Type::kSync);
  jute_.String(path);
  End();
}

void Writer::Read(int32_t xid, Type type, absl::string_view path) {
  Begin(xid, type);
  jute_.String(path);
  jute_.Bool(false);
  End();
}

void Writer::Create(int32_t xid, absl::string_view path,
                    absl::string_view data) {
  Begin(xid, Type::kCreate);
  CreateBody(path, data);
  End();
}

void Writer::CreateBody(absl::string_view path, absl::string_view data) {
  jute_.String(path);
  jute_.String(data);
  jute_.Int(1);  // one entry of the ACL
  jute_.Int(kAllPermissions);
  jute_.String("world");
  jute_.String("anyone");
  jute_.Int(0);  // persistent
}

void Writer::SetData(int32_t xid, absl::string_view path,
                     absl::string_view data) {
  Begin(xid, Type::kSetData);
  jute_.String(path);
  jute_.String(data);
  jute_.Int(kAnyVersion);
  End();
}

void Writer::BeginMulti(int32_t xid) { Begin(xid, Type::kMulti); }

void Writer::BeginInMulti(Type type) {
  jute_.Int(static_cast<int32_t>(type));
  jute_.Bool(false);  // not the end
  jute_.Int(-1);
}

void Writer::CreateInMulti(absl::string_view path, absl::string_view data) {
  BeginInMulti(Type::kCreate);
  CreateBody(path, data);
}

void Writer::DeleteInMulti(absl::string_view path) {
  BeginInMulti(Type::kDelete);
  jute_.String(path);
  jute_.Int(kAnyVersion);
}

void Writer::SetInMulti(absl::string_view path, absl::string_view data) {
  BeginInMulti(Type::kSetData);
  jute_.String(path);
  jute_.String(data);
  jute_.Int(kAnyVersion);
}

void Writer::EndMulti() {
  jute_.Int(-1);
  jute_.Bool(true);
  jute_.Int(-1);
  End();
}

void Writer::AddWatch(int32_t xid, absl::string_view path) {
  Begin(xid, Type::kAddWatch);
  jute_.String(path);
  jute_.Int(kPersistent);
  End();
}

void Writer::BlankSession() {
  BeginMessage();
  jute_.Int(0);       // version of the protocol
  jute_.Int(10'000);  // timeout
  jute_.Long(1);      // id
  jute_.String(Session().password);
  jute_.Bool(false);  // not read-only
  End();
}

void Writer::BlankReply(absl::string_view request, size_t data_bytes) {
  JuteReader in(request);
  BeginMessage();
  jute_.Int(in.Int());  // xid
  jute_.Long(0);        // zxid
  jute_.Int(0);         // no error
  const auto type = static_cast<Type>(in.Int());
  if (type == Type::kGetData) {
    jute_.Int(static_cast<int32_t>(data_bytes));
    out_.append(data_bytes + kStatBytes, '\0');
  } else if (type == Type::kSetData) {
    out_.append(kStatBytes, '\0');
  }
  End();
}

std::optional<std::pair<absl::string_view, size_t>> NextMessage(
    absl::string_view bytes) {
  if (bytes.size() < 4) return std::nullopt;
  const int32_t length = JuteReader(bytes).Int();
  if (length < 0 || length > kMaxMessageBytes) {
    return std::pair(absl::string_view(), size_t{0});
  }
  const size_t whole = 4 + static_cast<size_t>(length);
  if (bytes.size() < whole) return std::nullopt;
  return std::pair(bytes.substr(4, whole - 4), whole);
}

std::optional<Reply> ParseReply(absl::string_view message) {
  JuteReader in(message);
  const Reply reply = {.xid = in.Int(), .zxid = in.Long(), .error = in.Int()};
  return in.ok() ? std::optional(reply) : std::nullopt;
}

std::optional<Session> ParseConnected(absl::string_view message) {
  JuteReader in(message);
  in.Int();                             // version of the protocol
  const int32_t timeout_ms = in.Int();  // 0 if the session has expired
  Session session = {.id = in.Long(), .password = std::string(in.String())};
  if (!in.ok() || timeout_ms <= 0) return std::nullopt;
  return session;
}

std::string ErrorName(int32_t error) {
  switch (error) {
    case -101:
      return "NoNode";
    case -103:
      return "BadVersion";
    case -110:
      return "NodeExists";
    case -112:
      return "SessionExpired";
    case -127:
      return "Throttled";
    default:
      return absl::StrCat("Error", error);
  }
}

}  // namespace quorate::tools::zookeeper_wire
