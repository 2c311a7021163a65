// What a member sends to a client's session: the welcome, replies, events,
// voters, the goodbye; and all that the client makes of it.
//
//   input = closes:u8 { size:u16 ServerMessage }   closes = 1: so does the user
//
// Each message arrives by itself, on whatever connection there is by then. A
// reply with the tag 0 gets that of the request whose turn it is, which chance
// would hardly hit. Before a message with nothing in it, time passes.

#include <cstdint>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "coord/base/check.h"
#include "coord/client/session.h"
#include "coord/client/session_core.h"
#include "coord/client/testing/core_harness.h"
#include "coord/client/types.h"
#include "coord/client/watch_registry.h"
#include "google/protobuf/text_format.h"
#include "proto/coord/v1/coord.pb.h"
#include "tests/fuzz/fuzz.h"

namespace quorate::fuzz {
namespace {

namespace v1 = coord::v1;

// Who asked for one of everything, and is told of each once.
class User {
 public:
  explicit User(client::SessionCore& core) : core_(core) {
    using client::WatchKind;
    waits_ = {core.SubmitWatch("/a", WatchKind::kData),
              core.SubmitWatch("/a", WatchKind::kPersistent),
              core.SubmitWatch("/", WatchKind::kRecursive),
              core.SubmitWrite(client::Create{.path = "/a"}),
              core.SubmitRead(client::GetData{"/a"},
                              client::Consistency::kLinearizable),
              core.SubmitCredential({.scheme = "digest", .secret = "a:b"}),
              core.SubmitWrite(client::Multi{{client::Delete{.path = "/a"}}})};
  }

  void Close() {
    if (closes_) return;
    closes_ = true;
    waits_.insert(core_.SubmitClose());
  }

  void Hear(const client::Notice& notice) {
    QUORATE_CHECK(!is_over_);
    if (const auto* state = std::get_if<client::SessionState>(&notice)) {
      is_over_ = *state == client::SessionState::kExpired ||
                 *state == client::SessionState::kClosed;
    } else if (const auto* firing = std::get_if<client::Firing>(&notice)) {
      QUORATE_CHECK(watches_.contains(firing->id));
      if (firing->last) watches_.erase(firing->id);
    } else {
      const auto& completion = std::get<client::Completion>(notice);
      QUORATE_CHECK(waits_.erase(completion.ticket) == 1);
      if (!completion.answer.ok()) return;
      const auto* watch = std::get_if<uint64_t>(&*completion.answer);
      if (watch != nullptr) watches_.insert(*watch);
    }
  }

  bool is_over() const { return is_over_; }
  bool waits() const { return !waits_.empty(); }

 private:
  client::SessionCore& core_;
  std::set<uint64_t> waits_;    // tickets
  std::set<uint64_t> watches_;  // that are set
  bool closes_ = false;
  bool is_over_ = false;
};

void Arrive(v1::ServerMessage& message, client::CoreHarness& harness) {
  // Pauses between attempts are shorter than that.
  for (int i = 0; i < 30 && harness.attempt == 0; ++i) harness.Advance(100);
  if (message.message_case() == v1::ServerMessage::MESSAGE_NOT_SET) {
    harness.Advance(2'000);
  }
  if (message.has_reply() && !harness.requests.empty()) {
    const int64_t tag = harness.NextReply().tag();
    if (message.reply().tag() == 0) message.mutable_reply()->set_tag(tag);
  }
  harness.Give(message);
}

void CheckSession(std::vector<v1::ServerMessage> messages, bool closes) {
  client::CoreHarness harness;
  User user(harness.core);
  client::Pin pin;
  for (v1::ServerMessage& message : messages) {
    Arrive(message, harness);
    if (closes && harness.core.state() == client::SessionState::kConnected) {
      user.Close();
      harness.Pump();
    }
    for (const client::Notice& notice : harness.TakeNotices()) {
      user.Hear(notice);
    }
    const client::Pin& now = harness.core.pin();
    QUORATE_CHECK(now.highest_zxid >= pin.highest_zxid);
    QUORATE_CHECK(pin.ensemble_id.empty() ||
                  now.ensemble_id == pin.ensemble_id);
    pin = now;
    // It would miss events if it claimed to have heard of what is to come.
    for (const v1::Request& request : harness.requests) {
      QUORATE_CHECK(request.add_watch().resume_after() <= pin.highest_zxid);
    }
    if (user.is_over()) break;
  }
  harness.core.Abandon();
  harness.Pump();
  for (const client::Notice& notice : harness.TakeNotices()) user.Hear(notice);
  QUORATE_CHECK(user.is_over() && !user.waits());
}

std::string Wire(bool closes, const std::string& text) {
  v1::ServerFrame frame;
  QUORATE_CHECK(google::protobuf::TextFormat::ParseFromString(text, &frame));
  std::string input(1, static_cast<char>(closes));
  for (const v1::ServerMessage& message : frame.messages()) {
    const std::string bytes = message.SerializeAsString();
    input += {static_cast<char>(bytes.size() >> 8),
              static_cast<char>(bytes.size() & 0xff)};
    input += bytes;
  }
  return input;
}

std::vector<std::string> Seeds() {
  const std::string set = "messages { reply { zxid: 6 } } ";
  const std::string event =
      "messages { event { type: EVENT_TYPE_CREATED path: '/a' zxid: 7 } } ";
  const std::string gap =
      "messages { event { gap: true kind: WATCH_KIND_DATA path: '/a' zxid: 8 "
      "} } ";
  const std::string answers =
      "messages { reply { zxid: 7 write { path: '/a' } } } "
      "messages { reply { zxid: 7 data { data: 'x' } } } "
      "messages { reply {} } "
      "messages { reply { zxid: 9 write { ops {} } } } ";
  const std::string bye = "messages { goodbye {} } ";
  const std::string welcome =
      "messages { welcome { ensemble_id: '0123456789abcdef' session_id: 0x1234 "
      "timeout_ms: 9000 zxid: 6 voters { addresses: 'a:1' } } } ";
  const std::string voters =
      "messages { voters { addresses: 'a:1' addresses: 'b:2' } } ";
  const std::string later =
      "messages { reply { not_taken: true error { kind: 'NoLeader' code: 14 "
      "retry_after_ms: 50 } } } messages {} ";
  const std::string expired =
      "messages { goodbye { error { kind: 'SessionExpired' code: 9 } } } ";
  const std::string malformed =
      "messages { goodbye { error { kind: 'BadRequest' code: 3 } } } ";
  std::vector<std::string> seeds;
  for (const std::string& text :
       {absl::StrCat(welcome, set, set, set, event, answers, gap, voters),
        absl::StrCat(welcome, set, set, set, bye, welcome, event, gap, set, set,
                     set),
        absl::StrCat(welcome, later, set, later, set, voters, expired),
        absl::StrCat(welcome, malformed, welcome, malformed, welcome, set),
        absl::StrCat(welcome, set, set, set, answers, "messages {} messages {}",
                     set),
        absl::StrCat(welcome, set, bye)}) {
    seeds.push_back(Wire(false, text));
    seeds.push_back(Wire(true, text));
  }
  return seeds;
}

void TestInput(absl::string_view input) {
  Choices choices(input);
  const bool closes = choices.Byte() % 2 == 1;
  std::vector<coord::v1::ServerMessage> messages;
  while (!choices.rest().empty()) {
    const absl::string_view bytes = choices.Bytes(choices.Word());
    coord::v1::ServerMessage message;
    // What does not parse is left out, so that the others have their turn.
    if (message.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) {
      messages.push_back(std::move(message));
    }
  }
  CheckSession(std::move(messages), closes);
}

const Target kTarget("server_messages", Seeds, TestInput);

}  // namespace
}  // namespace quorate::fuzz
