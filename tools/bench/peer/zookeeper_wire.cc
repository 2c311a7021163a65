#include "tools/bench/peer/zookeeper_wire.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"

namespace quorate::tools::zookeeper {
namespace {

constexpr size_t kPasswordBytes = 16;
constexpr size_t kStatBytes = 68;
constexpr int32_t kAllPermissions = 31;
constexpr int32_t kAnyVersion = -1;
constexpr int32_t kMaxMessageBytes = 64 << 20;
// Persistent watches of one znode, in AddWatch.
constexpr int32_t kPersistent = 0;

template <typename T>
T ReadNumber(absl::string_view bytes, size_t at) {
  uint64_t value = 0;
  for (size_t i = 0; i < sizeof(T); ++i) {
    value = value << 8 | static_cast<uint8_t>(bytes[at + i]);
  }
  return static_cast<T>(value);
}

void Put(uint64_t value, size_t size, char* out) {
  for (size_t i = 0; i < size; ++i) {
    out[i] = static_cast<char>(value >> (8 * (size - 1 - i)));
  }
}

}  // namespace

void Writer::Int(int32_t value) {
  char bytes[4];
  Put(static_cast<uint32_t>(value), sizeof(bytes), bytes);
  out_.append(bytes, sizeof(bytes));
}

void Writer::Long(int64_t value) {
  char bytes[8];
  Put(static_cast<uint64_t>(value), sizeof(bytes), bytes);
  out_.append(bytes, sizeof(bytes));
}

void Writer::Text(absl::string_view value) {
  Int(static_cast<int32_t>(value.size()));
  out_.append(value.data(), value.size());
}

void Writer::BeginMessage() {
  begin_ = out_.size();
  Int(0);  // the length, once it is known
}

void Writer::Begin(int32_t xid, Type type) {
  BeginMessage();
  Int(xid);
  Int(static_cast<int32_t>(type));
}

void Writer::End() { Put(out_.size() - begin_ - 4, 4, out_.data() + begin_); }

void Writer::Empty(int32_t xid, Type type) {
  Begin(xid, type);
  End();
}

void Writer::Connect(int32_t timeout_ms, const Session& session) {
  BeginMessage();
  Int(0);  // version of the protocol
  Long(session.last_zxid);
  Int(timeout_ms);
  Long(session.id);
  Text(session.password);
  Bool(false);  // not read-only
  End();
}

void Writer::Sync(int32_t xid, absl::string_view path) {
  Begin(xid, Type::kSync);
  Text(path);
  End();
}

void Writer::Read(int32_t xid, Type type, absl::string_view path) {
  Begin(xid, type);
  Text(path);
  Bool(false);
  End();
}

void Writer::Create(int32_t xid, absl::string_view path,
                    absl::string_view data) {
  Begin(xid, Type::kCreate);
  CreateBody(path, data);
  End();
}

void Writer::CreateBody(absl::string_view path, absl::string_view data) {
  Text(path);
  Text(data);
  Int(1);  // one entry of the ACL
  Int(kAllPermissions);
  Text("world");
  Text("anyone");
  Int(0);  // persistent
}

void Writer::SetData(int32_t xid, absl::string_view path,
                     absl::string_view data) {
  Begin(xid, Type::kSetData);
  Text(path);
  Text(data);
  Int(kAnyVersion);
  End();
}

void Writer::BeginMulti(int32_t xid) { Begin(xid, Type::kMulti); }

void Writer::BeginInMulti(Type type) {
  Int(static_cast<int32_t>(type));
  Bool(false);  // not the end
  Int(-1);
}

void Writer::CreateInMulti(absl::string_view path, absl::string_view data) {
  BeginInMulti(Type::kCreate);
  CreateBody(path, data);
}

void Writer::DeleteInMulti(absl::string_view path) {
  BeginInMulti(Type::kDelete);
  Text(path);
  Int(kAnyVersion);
}

void Writer::SetInMulti(absl::string_view path, absl::string_view data) {
  BeginInMulti(Type::kSetData);
  Text(path);
  Text(data);
  Int(kAnyVersion);
}

void Writer::EndMulti() {
  Int(-1);
  Bool(true);
  Int(-1);
  End();
}

void Writer::AddWatch(int32_t xid, absl::string_view path) {
  Begin(xid, Type::kAddWatch);
  Text(path);
  Int(kPersistent);
  End();
}

void Writer::BlankSession() {
  BeginMessage();
  Int(0);       // version of the protocol
  Int(10'000);  // timeout
  Long(1);      // id
  Text(Session().password);
  Bool(false);  // not read-only
  End();
}

void Writer::BlankReply(absl::string_view request, size_t data_bytes) {
  BeginMessage();
  Int(ReadNumber<int32_t>(request, 0));  // xid
  Long(0);                               // zxid
  Int(0);                                // no error
  const auto type = static_cast<Type>(ReadNumber<int32_t>(request, 4));
  if (type == Type::kGetData) {
    Int(static_cast<int32_t>(data_bytes));
    out_.append(data_bytes + kStatBytes, '\0');
  } else if (type == Type::kSetData) {
    out_.append(kStatBytes, '\0');
  }
  End();
}

std::optional<std::pair<absl::string_view, size_t>> NextMessage(
    absl::string_view bytes) {
  if (bytes.size() < 4) return std::nullopt;
  const auto length = ReadNumber<int32_t>(bytes, 0);
  if (length < 0 || length > kMaxMessageBytes) {
    return std::pair(absl::string_view(), size_t{0});
  }
  const size_t whole = 4 + static_cast<size_t>(length);
  if (bytes.size() < whole) return std::nullopt;
  return std::pair(bytes.substr(4, whole - 4), whole);
}

std::optional<Reply> ParseReply(absl::string_view message) {
  // Xid, zxid, error.
  if (message.size() < 16) return std::nullopt;
  return Reply{.xid = ReadNumber<int32_t>(message, 0),
               .zxid = ReadNumber<int64_t>(message, 4),
               .error = ReadNumber<int32_t>(message, 12)};
}

std::optional<Session> ParseConnected(absl::string_view message) {
  // Version, time-out, session, password. A time-out of 0: the session is over.
  if (message.size() < 20 + kPasswordBytes ||
      ReadNumber<int32_t>(message, 4) <= 0) {
    return std::nullopt;
  }
  return Session{.id = ReadNumber<int64_t>(message, 8),
                 .password = std::string(message.substr(20, kPasswordBytes))};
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

}  // namespace quorate::tools::zookeeper
