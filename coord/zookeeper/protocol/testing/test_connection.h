// TestConnection: a Connection to a real replica, without sockets.

#ifndef QUORATE_COORD_ZOOKEEPER_PROTOCOL_TESTING_TEST_CONNECTION_H_
#define QUORATE_COORD_ZOOKEEPER_PROTOCOL_TESTING_TEST_CONNECTION_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <variant>

#include "absl/strings/string_view.h"
#include "coord/replica/testing/harness.h"
#include "coord/zookeeper/protocol/connection.h"

namespace quorate::zookeeper {

// Builds the bytes of one frame.
class Frame {
 public:
  Frame() = default;
  Frame(int32_t xid, Opcode opcode) {
    Int(xid).Int(static_cast<int32_t>(opcode));
  }

  Frame& Bool(bool value) { return JuteWriter(body_).Bool(value), *this; }
  Frame& Int(int32_t value) { return JuteWriter(body_).Int(value), *this; }
  Frame& Long(int64_t value) { return JuteWriter(body_).Long(value), *this; }
  Frame& String(absl::string_view value) {
    return JuteWriter(body_).String(value), *this;
  }
  Frame& OpenAcl() { return Int(1).Int(31).String("world").String("anyone"); }
  Frame& Op(Opcode opcode, int32_t error = -1) {
    return Int(static_cast<int32_t>(opcode)).Bool(false).Int(error);
  }
  Frame& EndOfOps() { return Int(-1).Bool(true).Int(-1); }

  const std::string& body() const { return body_; }
  std::string Bytes() const { return Frame().String(body_).body(); }

 private:
  std::string body_;
};

// Without the optional readOnly byte.
inline Frame HandshakeFrame(int64_t session = 0, int64_t last_zxid = 0) {
  return Frame().Int(0).Long(last_zxid).Int(30'000).Long(session).String(
      std::string(16, '\0'));
}

class TestConnection {
 public:
  TestConnection() {
    harness_.Elect();
    harness_.Advance(200);
    context.random_bits = [] { return uint64_t{7}; };
    context.login.digest = [](absl::string_view secret) {
      return std::string(secret);
    };
    context.login.super_digest = "super:hash";
  }

  // Lets the connection read and the replica answer until both are idle, and
  // returns what the client has received.
  std::string Send(absl::string_view bytes) {
    input_.append(bytes.data(), bytes.size());
    do {
      input_.erase(0, connection.Read(input_));
    } while (RunReplica());
    std::string received;
    while (!connection.output().empty()) {
      const size_t before = received.size();
      for (const absl::string_view piece : connection.output().Front())
        received.append(piece.data(), piece.size());
      connection.OnSent(received.size() - before);
    }
    return received;
  }

  replica::Harness& harness() { return harness_; }

  ConnectionContext context;
  Connection connection{{1}, "10.0.0.1", context};

 private:
  static replica::Options Options() {
    replica::Options options;
    options.zookeeper_address = "host:2181";
    return options;
  }

  // Returns whether the connection got a message.
  bool RunReplica() {
    for (ReplicaInput& each : std::exchange(context.inputs, {})) {
      if (const auto* hello = std::get_if<replica::Hello>(&each.input)) {
        id_ = harness_.Connect(1, *hello);
        harness_.StopReading(id_);  // The connection reports what is sent.
      } else {
        each.connection = id_;
        each.MoveInto(harness_.member(1));
      }
    }
    harness_.Advance(replica::kTickMs);
    if (id_.IsNone()) return false;
    const auto& messages = harness_.Messages(id_);
    const bool has_new = delivered_ < messages.size();
    while (delivered_ < messages.size())
      connection.Deliver(messages[delivered_++]);
    return has_new;
  }

  replica::Harness harness_{1, Options()};
  replica::ConnectionId id_;
  size_t delivered_ = 0;
  std::string input_;
};

}  // namespace quorate::zookeeper

#endif  // QUORATE_COORD_ZOOKEEPER_PROTOCOL_TESTING_TEST_CONNECTION_H_
