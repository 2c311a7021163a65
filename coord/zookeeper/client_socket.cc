#include "coord/zookeeper/client_socket.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <algorithm>
#include <asio/post.hpp>
#include <optional>
#include <string>
#include <utility>

#include "coord/runtime/host_port.h"
#include "coord/runtime/listener.h"
#include "coord/runtime/monotonic_clock.h"

namespace quorate::zookeeper {
namespace {

using State = Connection::State;
using Next = Stream::Next;

// Less output than this is written at once, ahead of the large ones.
constexpr size_t kLargeOutputBytes = size_t{64} << 10;
// Well below the shortest session timeout.
constexpr auto kProgressPeriod = std::chrono::milliseconds(200);

// Without the "%eth0" of a link-local address, which ACLs cannot name.
std::string IpOf(const asio::ip::tcp::endpoint& peer) {
  const std::string text = peer.address().to_string();
  return text.substr(0, text.find('%'));
}

}  // namespace

std::string ToString(const asio::ip::tcp::endpoint& peer) {
  return server::HostPort{peer.address().to_string(), peer.port()}.ToString();
}

ClientSocket::ClientSocket(Owner& owner, replica::ConnectionId id,
                           asio::ip::tcp::socket socket,
                           asio::ip::tcp::endpoint peer, SSL_CTX* tls)
    : owner_(owner),
      id_(id),
      peer_(std::move(peer)),
      accepted_ms_(MonotonicMs()),
      socket_(std::move(socket)),
      stream_(socket_.native_handle(), tls),
      timeout_(socket_.get_executor()),
      progress_check_(socket_.get_executor()),
      connection_(id, IpOf(peer_), owner.context) {
  connection_.SetAddress(ToString(peer_));
}

void ClientSocket::Start(const Admission& plaintext) {
  StartTimeout();
  if (uses_tls()) return Handshake();
  Begin(plaintext);
}

void ClientSocket::Await(Next next, void (ClientSocket::*then)()) {
  socket_.async_wait(
      next == Next::kAwaitOutput ? asio::socket_base::wait_write
                                 : asio::socket_base::wait_read,
      [self = shared_from_this(), then](const asio::error_code& error) {
        if (error) return self->Abort(absl::OkStatus());
        if (self->is_open_) ((*self).*then)();
      });
}

void ClientSocket::Handshake() {
  is_on_handshake_thread_ = true;
  auto run = [this, self = shared_from_this(),
              home = socket_.get_executor()](bool has_client_left) mutable {
    Next next = Next::kClose;
    Admission admission;
    if (is_open_ && !has_client_left) {
      absl::StatusOr<std::string> chain;
      next = stream_.Handshake(chain);
      if (next == Next::kProceed || next == Next::kClose)
        admission = owner_.Admit(*this, chain);
    }
    // The last reference must go on the port's thread.
    asio::post(home, [self = std::move(self), next, admission] {
      self->OnHandshakeStep(next, admission);
    });
  };
  owner_.RunOnHandshakeThread({.socket = socket_.native_handle(),
                               .is_first = !has_begun_handshake_,
                               .run = std::move(run)});
}

void ClientSocket::OnHandshakeStep(Next next, const Admission& admission) {
  is_on_handshake_thread_ = false;
  if (!is_open_) return;
  // The wait in the queue does not count against the client.
  if (!std::exchange(has_begun_handshake_, true)) StartTimeout();
  if (next == Next::kAwaitInput || next == Next::kAwaitOutput)
    return Await(next, &ClientSocket::Handshake);
  if (next == Next::kClose) return Abort(absl::OkStatus());
  Begin(admission);
}

void ClientSocket::Begin(const Admission& admission) {
  remote_ = admission.remote;
  remote_.chain.clear();
  connection_.Refuse(admission.verdict);
  if (remote_.principal) {
    for (const std::string& id : remote_.principal->acl_ids)
      connection_.AddCertificate(id);
  }
  Advance();
}

bool ClientSocket::Deliver(const replica::ServerMessage& message) {
  connection_.Deliver(message);
  return !std::exchange(has_new_messages_, true);
}

void ClientSocket::Advance() {
  has_new_messages_ = false;
  if (!is_open_) return;
  if (connection_.is_stalled()) Parse("");
  if (writer_ == Writer::kIdle &&
      connection_.output().size() >= kLargeOutputBytes) {
    writer_ = Writer::kAwaitsTurn;
    owner_.OnLargeOutput(*this);
  }
  if (writer_ == Writer::kIdle) Write();
  if (!is_open_) return;
  if (!is_reading_ && !has_eof_ && !connection_.is_stalled()) {
    is_reading_ = true;
    Await(Next::kAwaitInput, &ClientSocket::Read);
  }
  const State state = connection_.state();
  if (state == State::kServing && !in_use_) OnSessionStarted();
  if (state == State::kWord && !std::exchange(has_asked_word_, true))
    owner_.OnWord(*this);
  if (state >= State::kDraining && !std::exchange(is_closing_, true))
    StartTimeout();
  if (state == State::kClosed) return FinishClosing();
  if (writer_ == Writer::kAwaitsSocket || has_taken_bytes_ || has_received_ ||
      connection_.is_stalled()) {
    StartProgressCheck();
  }
}

void ClientSocket::Read() {
  owner_.context.now_us = MonotonicUs();
  Next next = Next::kProceed;
  size_t total = 0;
  while (total < kTurnBytes && !connection_.is_stalled()) {
    // Only a frame that has reserved memory is read in large pieces.
    const size_t reserved = connection_.reserved_bytes();
    const size_t size = std::clamp(reserved - std::min(reserved, input_.size()),
                                   Stream::kRecordBytes, kTurnBytes);
    const Stream::Result read = stream_.Read({owner_.read_buffer.data(), size});
    next = read.next;
    Parse({owner_.read_buffer.data(), read.bytes});
    total += read.bytes;
    if (read.bytes < (uses_tls() ? Stream::kRecordBytes : size)) break;
  }
  // Whole requests keep the session alive by themselves.
  // What has waited in the kernel was counted when it arrived.
  has_received_ |= !input_.empty() && total > unread_bytes_;
  unread_bytes_ -= std::min(unread_bytes_, total);
  is_reading_ = next == Next::kAwaitOutput;
  if (is_reading_) Await(next, &ClientSocket::Read);
  has_eof_ = next == Next::kClose;
  if (has_eof_) connection_.EndOfInput();
  Advance();
}

void ClientSocket::Parse(absl::string_view bytes) {
  if (input_.empty()) {
    bytes.remove_prefix(connection_.Read(bytes));
    input_.append(bytes.data(), bytes.size());
  } else {
    input_.append(bytes.data(), bytes.size());
    input_.erase(0, connection_.Read(input_));
  }
  if (const size_t reserved = connection_.reserved_bytes(); reserved > 0) {
    input_.reserve(reserved + Stream::kRecordBytes);
  } else if (input_.capacity() > 4 * input_.size()) {
    input_.shrink_to_fit();
  }
}

size_t ClientSocket::Write() {
  size_t total = 0;
  while (total < kTurnBytes && !connection_.output().empty()) {
    const Stream::Result written = stream_.Write(connection_.output().Front());
    if (written.next == Next::kClose) {
      Abort(absl::OkStatus());
      break;
    }
    total += written.bytes;
    connection_.OnSent(written.bytes);
    // Until the socket is full, it takes bytes for a dead client too.
    has_taken_bytes_ |= is_blocked_ && written.bytes > 0;
    is_blocked_ = written.next != Next::kProceed;
    if (!is_blocked_) continue;
    if (std::exchange(writer_, Writer::kAwaitsSocket) == Writer::kIdle)
      Await(written.next, &ClientSocket::OnWritable);
    break;
  }
  return total;
}

void ClientSocket::OnWritable() {
  writer_ = Writer::kIdle;
  Advance();
}

size_t ClientSocket::WriteInTurn() {
  writer_ = Writer::kIdle;
  const size_t bytes = Write();
  Advance();
  return bytes;
}

void ClientSocket::OnSessionStarted() {
  in_use_.emplace(ToString(peer_));
  // The kernel must not give up on a client before its session does.
  const int timeout_ms = connection_.stats().timeout_ms;
  if (timeout_ms <= Listener::kUserTimeoutMs) return;
  (void)setsockopt(socket_.native_handle(), IPPROTO_TCP, TCP_USER_TIMEOUT,
                   &timeout_ms, sizeof(timeout_ms));
}

void ClientSocket::FinishClosing() {
  asio::error_code ignored;
  const bool is_sent = connection_.output().empty();
  // While it reads old replies, the client would count on its session. A reset
  // also drops what the kernel holds.
  if (!connection_.close_reason().ok() &&
      (!is_sent || stream_.UnsentBytes() > 0)) {
    socket_.set_option(asio::socket_base::linger(true, 0), ignored);
    return Abort(absl::OkStatus());
  }
  if (!is_sent) return;
  // Closing with unread input would reset the connection, and the client could
  // lose our last bytes. So the client closes first.
  stream_.EndOutput();
  if (has_eof_) Abort(absl::OkStatus());
}

void ClientSocket::StartProgressCheck() {
  if (std::exchange(is_checking_, true)) return;
  progress_check_.expires_after(kProgressPeriod);
  progress_check_.async_wait(
      [self = shared_from_this()](const asio::error_code& error) {
        if (!error && self->is_open_) self->CheckProgress();
      });
}

// While the connection is congested in either direction, the client's pings may
// not reach the replica. This looks for bytes that it has sent or taken. A full
// window proves nothing: behind it, even the end of a connection goes unseen.
void ClientSocket::CheckProgress() {
  // The kernel reports capacity only once a third of its buffer is free.
  if (writer_ == Writer::kAwaitsSocket) Write();
  if (!is_open_) return;
  bool is_alive = std::exchange(has_received_, false);
  if (connection_.is_stalled()) {
    const size_t unread = stream_.UnreadBytes();
    is_alive |= unread > std::exchange(unread_bytes_, unread);
  }
  const bool has_taken_bytes = std::exchange(has_taken_bytes_, false);
  if (is_alive || has_taken_bytes) connection_.KeepAlive(has_taken_bytes);
  is_checking_ = false;
  Advance();
}

void ClientSocket::AnswerWord(const std::string& text) {
  connection_.output().tail() += text;
  connection_.Close(absl::OkStatus());
  Advance();
}

// Between handshake and closing, the expiry of the session ends a silent
// client.
void ClientSocket::StartTimeout() {
  timeout_.expires_after(owner_.idle_timeout);
  timeout_.async_wait(
      [this, self = shared_from_this()](const asio::error_code& error) {
        const State state = connection_.state();
        if (error || !is_open_ || state == State::kOpening ||
            state == State::kServing)
          return;
        // Then it is the client that waits.
        if (is_on_handshake_thread_) return StartTimeout();
        Abort(state == State::kNew
                  ? absl::DeadlineExceededError("the client sent no handshake")
                  : absl::OkStatus());
      });
}

void ClientSocket::Abort(const absl::Status& reason) {
  if (!is_open_.exchange(false)) return;
  const auto self = shared_from_this();
  connection_.Close(reason);
  connection_.output() = OutputQueue();
  // Otherwise the destructor closes it, once that thread has let go.
  if (asio::error_code ignored; !is_on_handshake_thread_)
    socket_.close(ignored);
  timeout_.cancel();
  progress_check_.cancel();
  owner_.OnClosed(*this);
}

}  // namespace quorate::zookeeper
