#include "coord/zookeeper/protocol/connection.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "coord/replica/error.h"
#include "coord/replica/sessions/password.h"
#include "coord/replica/writes/request_size.h"
#include "coord/zookeeper/protocol/replies.h"

namespace quorate::zookeeper {
namespace {

using replica::WaitingLine;

constexpr size_t kLengthBytes = 4;
// No client's handshake is longer, and a stranger should not cost more.
constexpr size_t kMaxHandshakeBytes = 1024;
// Enough to keep a pipeline full, and a small part of a turn of the replica.
constexpr size_t kMaxPendingReads = 128;
// A frame of this size is processed even when the port is full.
constexpr size_t kSmallFrameBytes = 1024;
// More of a frame is received only once memory is reserved for it.
constexpr size_t kUnreservedFrameBytes = size_t{16} << 10;
constexpr size_t kMaxPendingBytes = size_t{4} << 20;

constexpr char kSizeAdvice[] =
    "; to allow more, as with jute.maxbuffer, run `quorate member limits --set "
    "max_znode_bytes=N`";

// Each frame can add this many requests: two identities and the request itself.
constexpr size_t kMaxRequestsPerFrame = 3;

bool NeedsLeader(const RequestBody& body) {
  const auto* read = std::get_if<replica::ReadRequest>(&body);
  return read != nullptr ? std::holds_alternative<replica::Sync>(read->query)
                         : std::holds_alternative<replica::WriteRequest>(body);
}

}  // namespace

void ReplicaInput::MoveInto(replica::Replica& replica) {
  if (auto* request = std::get_if<replica::ClientRequest>(&input)) {
    replica.Submit(connection, std::move(*request));
  } else if (const auto* hello = std::get_if<replica::Hello>(&input)) {
    replica.Connect(connection, *hello);
  } else if (const auto* sent = std::get_if<Sent>(&input)) {
    replica.Sent(connection, sent->bytes);
  } else if (std::holds_alternative<KeepAlive>(input)) {
    replica.KeepAlive(connection);
  } else {
    replica.Disconnect(connection);
  }
}

// Small frames may exceed both limits by a quarter, so that large ones cannot
// keep them out.
std::optional<replica::ConnectionId> ConnectionContext::NextWaiting() const {
  if (waiting.empty()) return std::nullopt;
  const size_t quarters = waiting.IsFrontSmall() ? 5 : 4;
  if (stats.outstanding_bytes >= max_outstanding_bytes / 4 * quarters ||
      arriving_bytes >= max_arriving_bytes / 4 * quarters) {
    return std::nullopt;
  }
  return waiting.front();
}

size_t Connection::Read(absl::string_view input) {
  absl::string_view rest = input;
  is_stalled_ = false;
  while (rest.size() >= kLengthBytes) {
    if (state_ == State::kWord || state_ >= State::kDraining)
      return input.size();
    const bool is_new = state_ == State::kNew;
    const absl::string_view head = rest.substr(0, kLengthBytes);
    if (is_new && !refusal_.ok() && head != "ruok") {
      Close(refusal_);
      continue;
    }
    if (is_new && std::all_of(head.begin(), head.end(), absl::ascii_islower)) {
      state_ = State::kWord;
      word_ = std::string(head);
      continue;
    }
    const int32_t length = JuteReader(head).Int();
    const size_t size = static_cast<uint32_t>(length);
    const size_t max_size =
        is_new ? kMaxHandshakeBytes : context_.max_frame_bytes;
    if (size > max_size) {
      Reject(absl::StrCat("expected a ", is_new ? "handshake" : "request",
                          " of at most ", max_size,
                          " bytes; found a length of ", length,
                          is_new ? "" : kSizeAdvice));
      continue;
    }
    const bool is_whole = rest.size() >= kLengthBytes + size;
    is_stalled_ = !is_new && !MayTake(kLengthBytes + size, rest.size());
    if (is_stalled_) break;
    context_.waiting.Admit(id_, context_.now_ms());
    if (!is_whole) break;
    ReleaseReservation();
    ++stats_.received;
    ++context_.stats.received;
    context_.stats.received_bytes += kLengthBytes + size;
    const absl::string_view frame = rest.substr(kLengthBytes, size);
    is_new ? ReadHandshake(frame) : ReadRequest(frame);
    rest.remove_prefix(kLengthBytes + size);
  }
  return input.size() - rest.size();
}

bool Connection::MayTake(size_t frame_bytes, size_t arrived_bytes) {
  const bool is_whole = arrived_bytes >= frame_bytes;
  if (reserved_bytes_ > 0) {
    if (std::exchange(arrived_bytes_, arrived_bytes) < arrived_bytes) {
      progress_ms_ = context_.now_ms();
    }
    return is_whole || arrived_bytes < reserved_bytes_ ||
           Reserve(frame_bytes, arrived_bytes);
  }
  if (!is_whole && arrived_bytes < kUnreservedFrameBytes) return true;
  // Where a reply is due, that is the time to try again.
  if (state_ != State::kServing) return false;
  if (!pending_.empty() &&
      (pending_.size() + kMaxRequestsPerFrame > max_pending_ ||
       pending_reads_ >= kMaxPendingReads ||
       pending_bytes_ + frame_bytes > kMaxPendingBytes)) {
    return false;
  }
  if (is_whole && !context_.IsFull()) return true;
  // A client that asks for little is served while others fill the port.
  if (frame_bytes <= kSmallFrameBytes) return pending_.empty();
  return Reserve(frame_bytes, arrived_bytes);
}

// A slow upload should hold little more than it has sent, so its memory grows
// in steps. Once half of the limit is used, a frame gets all the rest at once:
// frames that have half arrived must not block each other.
bool Connection::Reserve(size_t frame_bytes, size_t arrived_bytes) {
  // A client with a pipeline does not count as small.
  const size_t least = pending_.empty() ? 0 : WaitingLine::kSmallBytes + 1;
  context_.waiting.Add(id_, std::max(frame_bytes, least), context_.now_ms());
  if (context_.NextWaiting() != id_) return false;
  size_t bytes = frame_bytes;
  if (context_.arriving_bytes < context_.max_arriving_bytes / 2) {
    bytes =
        std::min(bytes, std::max(WaitingLine::kSmallBytes, 2 * arrived_bytes));
  }
  ReleaseReservation();
  reserved_bytes_ = bytes;
  context_.arriving_bytes += bytes;
  arrived_bytes_ = arrived_bytes;
  progress_ms_ = context_.now_ms();
  return true;
}

void Connection::ReleaseReservation() {
  context_.arriving_bytes -= std::exchange(reserved_bytes_, 0);
}

void Connection::Reclaim(
    ConnectionContext& context, absl::Span<const Connection* const> connections,
    absl::FunctionRef<void(replica::ConnectionId, const absl::Status&)> abort) {
  std::vector<WaitingLine::Holder> senders;
  std::vector<WaitingLine::Holder> readers;
  for (const Connection* connection : connections) {
    const int64_t stalled_ms = context.now_ms() - connection->progress_ms_;
    const WaitingLine::Holder holder = {connection->id_, stalled_ms,
                                        stalled_ms >= WaitingLine::kFrozenMs};
    // A connection that waits for the member is not to blame.
    if (connection->reserved_bytes_ > 0 && !connection->is_stalled_) {
      senders.push_back(holder);
    }
    if (connection->pending_bytes_ > kUnreservedFrameBytes &&
        !connection->output_.empty()) {
      readers.push_back(holder);
    }
  }
  const auto reclaim = [&](std::vector<WaitingLine::Holder> holders,
                           uint64_t max_bytes, const uint64_t& used_bytes,
                           absl::string_view limit) {
    if (used_bytes < max_bytes || !context.waiting.IsBlocked(context.now_ms()))
      return;
    context.waiting.Reclaim(
        std::move(holders), max_bytes, used_bytes, context.now_ms(),
        [&](const WaitingLine::Holder& holder) {
          abort(holder.id, absl::ResourceExhaustedError(absl::StrCat(
                               "other clients wait for memory (limit ", limit,
                               "), and this one has made no progress for ",
                               holder.stalled_ms, " ms")));
        });
  };
  reclaim(std::move(senders), context.max_arriving_bytes,
          context.arriving_bytes, "arriving_frames");
  reclaim(std::move(readers), context.max_outstanding_bytes,
          context.stats.outstanding_bytes, "waiting_requests");
}

void Connection::ReadHandshake(absl::string_view frame) {
  std::optional<Handshake> handshake = DecodeHandshake(frame);
  if (!handshake) return Reject("the handshake is incomplete");
  ++context_.stats.handshakes;
  has_read_only_ = handshake->has_read_only;
  replica::Hello& hello = handshake->hello;
  opens_session_ = hello.session.IsNone();
  if (opens_session_) {
    hello.password =
        context_.derives_passwords ? std::string(replica::kDerivedTag) : "";
    while (hello.password.size() < replica::kPasswordBytes) {
      JuteWriter(hello.password)
          .Long(static_cast<int64_t>(context_.random_bits()));
    }
    hello.password.resize(replica::kPasswordBytes);
  } else if (hello.password.size() != replica::kPasswordBytes) {
    return AnswerExpired();
  }
  password_ = hello.password;
  hello.client_address = address_;
  hello.identities = login_.identities();
  identities_submitted_ = hello.identities.size();
  context_.inputs.push_back({id_, std::move(hello)});
  state_ = State::kOpening;
}

void Connection::ReadRequest(absl::string_view frame) {
  JuteReader in(frame);
  ReplyForm form = {.xid = in.Int(), .opcode = static_cast<Opcode>(in.Int())};
  if (!in.ok()) return Reject("a request has no header");
  RequestBody body = Decode(in, form);
  if (state_ == State::kClosed) return;
  if (!in.ok()) {
    ++context_.stats.malformed;
    form.error = static_cast<int32_t>(tree::ErrorCode::kMarshallingError);
    body = replica::Ping();
  } else if (is_read_only_ && NeedsLeader(body)) {
    // A client may leave, but a real session lasts until it expires.
    if (form.opcode != Opcode::kCloseSession) form.error = kNotReadOnly;
    body = replica::Ping();
  }
  const std::vector<tree::Identity>& identities = login_.identities();
  while (identities_submitted_ < identities.size()) {
    Submit(std::nullopt,
           replica::AddIdentity{identities[identities_submitted_++]});
  }
  Submit(std::move(form), std::move(body));
}

RequestBody Connection::Decode(JuteReader& in, ReplyForm& form) {
  const auto* known =
      std::ranges::find(kRequestOpcodes, form.opcode, &NamedOpcode::opcode);
  if (known == std::end(kRequestOpcodes)) {
    ++context_.stats.malformed;
    form.error = static_cast<int32_t>(tree::ErrorCode::kUnimplemented);
    Drain(absl::InvalidArgumentError(
        absl::StrCat("unknown opcode ", static_cast<int32_t>(form.opcode))));
    return replica::Ping();
  }
  ++context_.stats.requests[known - std::begin(kRequestOpcodes)];
  absl::Status login;
  if (form.opcode == Opcode::kAuth) {
    login = login_.Auth(in, ensemble_);
  } else if (form.opcode == Opcode::kSasl) {
    login = login_.Sasl(in, form);
  } else if (form.opcode != Opcode::kPing &&
             !(form.opcode == Opcode::kCloseSession && opens_session_)) {
    if (const absl::Status missing = login_.CheckRequired(); !missing.ok()) {
      form.error = kSessionClosedRequireAuth;
      login_failure_.Update(missing);
      Drain(missing);
      return replica::Ping();
    }
  }
  if (!login.ok()) ++context_.stats.failed_logins;
  login_failure_.Update(login);
  if (absl::IsFailedPrecondition(login)) {
    Close(login);
    return replica::Ping();
  }
  if (form.opcode == Opcode::kWhoAmI) login_.WhoAmI(form);
  if (form.opcode == Opcode::kReconfig) {
    login_.Reconfig(in, form);
    context_.on_reconfig(address_);
  }
  if (!login.ok()) form.error = kAuthFailed;
  if (!login.ok() || form.opcode == Opcode::kCloseSession) Drain(login);
  return DecodeRequest(in, form);
}

void Connection::Submit(std::optional<ReplyForm> form, RequestBody body) {
  const bool is_read = std::holds_alternative<replica::ReadRequest>(body);
  const bool is_write = std::holds_alternative<replica::WriteRequest>(body);
  replica::ClientRequest request = {.body = std::move(body)};
  const size_t bytes =
      replica::SizeOf(request) + (form ? form->body.size() : 0);
  context_.inputs.push_back({id_, std::move(request)});
  pending_.push_back(
      {std::move(form), bytes, is_read, is_write, context_.now_us});
  pending_reads_ += is_read ? 1 : 0;
  pending_bytes_ += bytes;
  ++context_.stats.outstanding;
  context_.stats.outstanding_bytes += bytes;
}

void Connection::PopPending() {
  const Pending& pending = pending_.front();
  pending_reads_ -= pending.is_read ? 1 : 0;
  pending_bytes_ -= pending.bytes;
  --context_.stats.outstanding;
  context_.stats.outstanding_bytes -= pending.bytes;
  pending_.pop_front();
}

void Connection::Deliver(const replica::ServerMessage& message) {
  if (state_ == State::kClosed) return;
  if (const auto* reply = std::get_if<replica::Reply>(&message)) {
    OnReply(*reply);
  } else if (const auto* event = std::get_if<replica::WatchEvent>(&message)) {
    // After a reconnect, clients compare their watches or read everything
    // again.
    if (event->gap) return Close(absl::DataLossError("watch events were lost"));
    EncodeEvent(*event, output_.tail());
    CountSent();
  } else if (const auto* welcome = std::get_if<replica::Welcome>(&message)) {
    state_ = State::kServing;
    ensemble_ = welcome->ensemble;
    stats_.zxid = welcome->zxid;
    stats_.session = welcome->session.value;
    stats_.timeout_ms = welcome->timeout_ms;
    stats_.replied_us = context_.now_us;
    is_read_only_ = welcome->read_only;
    max_pending_ = welcome->max_outstanding;
    if (absl::StartsWith(password_, replica::kDerivedTag))
      password_ = replica::DerivedPassword(welcome->session);
    EncodeHandshakeReply(*welcome, password_, has_read_only_, output_.tail());
    CountSent();
  } else if (const auto* goodbye = std::get_if<replica::Goodbye>(&message)) {
    OnGoodbye(goodbye->status);
  }
  output_.EndMessage(replica::SizeOf(message));
  OnSent(0);  // Some messages add no bytes.
}

void Connection::OnSent(size_t bytes) {
  if (bytes > 0) progress_ms_ = context_.now_ms();
  context_.stats.sent_bytes += bytes;
  output_.Consume(bytes);
  if (output_.consumed_cost() < replica::kReportBytes) return;
  context_.inputs.push_back(
      {id_, ReplicaInput::Sent{std::exchange(output_.consumed_cost(), 0)}});
}

void Connection::KeepAlive(bool has_taken_bytes) {
  context_.inputs.push_back({id_, ReplicaInput::KeepAlive()});
  if (has_taken_bytes) context_.inputs.push_back({id_, ReplicaInput::Sent{0}});
}

void Connection::OnReply(const replica::Reply& reply) {
  if (reply.not_taken) return Close(reply.status);
  const Pending& pending = pending_.front();
  if (!pending.form) return PopPending();
  // A multi-read fails as a whole only if its answer is too large. Clients such
  // as Pulsar read one by one after a lost connection, but not after an error.
  if (pending.form->opcode == Opcode::kMultiRead && !reply.status.ok()) {
    Close(reply.status);
    return;
  }
  stats_.zxid = std::max(stats_.zxid, reply.zxid);
  EncodeReply(*pending.form, stats_.zxid, reply, output_);
  CountSent();
  const int64_t latency_us = context_.now_us - pending.received_us;
  context_.stats.latency.Add(latency_us);
  if (pending.is_read) context_.stats.read_latency.Add(latency_us);
  if (pending.is_write) context_.stats.update_latency.Add(latency_us);
  stats_.latency.Add(latency_us);
  stats_.opcode = pending.form->opcode;
  if (pending.form->xid >= 0) stats_.xid = pending.form->xid;
  stats_.replied_us = context_.now_us;
  PopPending();
  if (state_ == State::kDraining && pending_.empty()) Close(absl::OkStatus());
}

// "Expired" is final for a client. After any other failure it must try the next
// member, which it does when it gets no answer.
void Connection::OnGoodbye(const absl::Status& status) {
  const tree::ErrorCode code = tree::ErrorCodeOf(status);
  const bool is_expired =
      code == tree::ErrorCode::kSessionExpired ||
      replica::ErrorKindOf(status) == replica::ErrorKind::kWrongPassword;
  if (state_ == State::kOpening && is_expired) return AnswerExpired();
  Close(code == tree::ErrorCode::kSessionMoved ? absl::OkStatus() : status);
}

void Connection::AnswerExpired() {
  EncodeHandshakeReply({}, std::string(replica::kPasswordBytes, '\0'),
                       has_read_only_, output_.tail());
  CountSent();
  Close(absl::OkStatus());
}

void Connection::EndOfInput() {
  if (state_ == State::kWord) return;
  pending_.empty() ? Close(absl::OkStatus()) : Drain(absl::OkStatus());
}

void Connection::Reject(absl::string_view reason) {
  ++context_.stats.malformed;
  Close(absl::InvalidArgumentError(reason));
}

void Connection::Drain(const absl::Status& reason) {
  context_.waiting.Remove(id_);
  state_ = State::kDraining;
  close_reason_.Update(reason);
}

void Connection::Close(const absl::Status& reason) {
  if (state_ == State::kClosed) return;
  if (state_ >= State::kOpening) context_.inputs.push_back({id_, {}});
  while (!pending_.empty()) PopPending();
  context_.waiting.Remove(id_);
  ReleaseReservation();
  state_ = State::kClosed;
  is_stalled_ = false;
  close_reason_.Update(reason);
}

void Connection::CountSent() {
  ++stats_.sent;
  ++context_.stats.sent;
}

}  // namespace quorate::zookeeper
