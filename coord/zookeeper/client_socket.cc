#include "coord/zookeeper/client_socket.h"

#include <algorithm>
#include <asio/write.hpp>
#include <utility>

#include "absl/strings/str_cat.h"
#include "coord/runtime/monotonic_clock.h"
#include "coord/zookeeper/tls_context.h"

namespace quorate::zookeeper {
namespace {

using State = Connection::State;

// A buffer follows the size of the reads, so that idle clients cost little.
constexpr size_t kMinReadBytes = 512;
constexpr size_t kMaxReadBytes = size_t{256} << 10;
constexpr size_t kMaxIdleBufferBytes = size_t{64} << 10;
// A client's requests are not read while more than this waits to be sent to it.
constexpr size_t kPauseUnsentBytes = size_t{1} << 20;
// Watch events come unasked, so pausing does not bound them.
constexpr size_t kMaxUnsentBytes = size_t{64} << 20;

// Without the "%eth0" of a link-local address, which ACLs cannot name.
std::string IpOf(const asio::ip::tcp::endpoint& peer) {
  const std::string text = peer.address().to_string();
  return text.substr(0, text.find('%'));
}

}  // namespace

ClientSocket::ClientSocket(Owner& owner, replica::ConnectionId id,
                           asio::ip::tcp::socket socket,
                           const asio::ip::tcp::endpoint& peer)
    : owner_(owner),
      id_(id),
      peer_(peer),
      socket_(std::move(socket)),
      timeout_(socket_.get_executor()),
      connection_(id, IpOf(peer), owner.context) {}

void ClientSocket::Start(asio::ssl::context* tls) {
  StartTimeout();
  if (tls == nullptr) return Read();
  tls_ = std::make_unique<decltype(tls_)::element_type>(socket_, *tls);
  tls_->async_handshake(
      asio::ssl::stream_base::server,
      [self = shared_from_this()](const asio::error_code& error) {
        self->OnHandshake(error);
      });
}

void ClientSocket::OnHandshake(const asio::error_code& error) {
  if (!socket_.is_open()) return;
  SSL& ssl = *tls_->native_handle();
  absl::StatusOr<std::string> chain = ChainOf(ssl);
  if (error) {
    const int64_t verified = SSL_get_verify_result(&ssl);
    chain = absl::UnauthenticatedError(absl::StrCat(
        "the TLS handshake failed: ",
        verified == X509_V_OK ? error.message()
                              : X509_verify_cert_error_string(verified)));
  }
  owner_.OnHandshake(*this, chain) ? Read() : Abort(absl::OkStatus());
}

void ClientSocket::Advance() {
  if (!socket_.is_open()) return;
  Write();
  // A read is started only when all whole frames have been parsed.
  if (!is_reading_ && unsent_bytes_ <= kPauseUnsentBytes) {
    Parse();
    Write();
    if (!connection_.is_stalled()) Read();
  }
  const State state = connection_.state();
  if (state == State::kWord && !std::exchange(has_asked_word_, true))
    owner_.OnWord(*this);
  if (state >= State::kDraining && !std::exchange(is_closing_, true))
    StartTimeout();
  if (state != State::kClosed || unsent_bytes_ > 0) return;
  if (has_eof_) return Abort(absl::OkStatus());
  // Closing with unread input would reset the connection, and the client could
  // lose our last bytes. So the client closes first.
  asio::error_code ignored;
  socket_.shutdown(asio::socket_base::shutdown_send, ignored);
}

void ClientSocket::Parse() {
  input_begin_ += connection_.Read(
      {input_.data() + input_begin_, input_end_ - input_begin_});
  if (connection_.is_stalled() && owner_.context.IsFull())
    owner_.OnPortFull(*this);
}

void ClientSocket::Read() {
  if (has_eof_) return;
  const size_t kept = input_end_ - input_begin_;
  if (input_begin_ > 0)
    std::copy_n(input_.data() + input_begin_, kept, input_.data());
  input_begin_ = 0;
  input_end_ = kept;
  input_.resize(kept +
                std::clamp(2 * read_bytes_, kMinReadBytes, kMaxReadBytes));
  if (input_.capacity() > std::max(kMaxIdleBufferBytes, 4 * input_.size()))
    input_.shrink_to_fit();
  is_reading_ = true;
  auto done = [this, self = shared_from_this()](const asio::error_code& error,
                                                size_t bytes) {
    is_reading_ = false;
    read_bytes_ = bytes;
    input_end_ += bytes;
    owner_.context.now_us = MonotonicUs();
    has_eof_ = static_cast<bool>(error);
    if (has_eof_) connection_.EndOfInput();
    Advance();
  };
  const auto room = asio::buffer(input_) + kept;
  tls_ ? tls_->async_read_some(room, std::move(done))
       : socket_.async_read_some(room, std::move(done));
}

void ClientSocket::Write() {
  CountUnsent();
  if (!writing_.empty() || connection_.output().empty()) return;
  writing_.swap(connection_.output());
  auto done = [this, self = shared_from_this()](const asio::error_code& error,
                                                size_t) {
    writing_.clear();
    if (writing_.capacity() > kMaxIdleBufferBytes) writing_.shrink_to_fit();
    error ? Abort(absl::OkStatus()) : Advance();
  };
  tls_ ? asio::async_write(*tls_, asio::buffer(writing_), std::move(done))
       : asio::async_write(socket_, asio::buffer(writing_), std::move(done));
}

void ClientSocket::CountUnsent() {
  const size_t unsent =
      socket_.is_open() ? writing_.size() + connection_.output().size() : 0;
  owner_.unsent_bytes += unsent - std::exchange(unsent_bytes_, unsent);
  if (connection_.output().size() <= kMaxUnsentBytes || writing_.empty())
    return;
  connection_.output().clear();
  connection_.Close(absl::ResourceExhaustedError(
      absl::StrCat("the client has not read ", unsent, " bytes")));
}

void ClientSocket::AnswerWord(const std::string& text) {
  connection_.output() = text;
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
        if (error || state == State::kOpening || state == State::kServing)
          return;
        Abort(state == State::kNew
                  ? absl::DeadlineExceededError("the client sent no handshake")
                  : absl::OkStatus());
      });
}

void ClientSocket::Abort(const absl::Status& reason) {
  if (!socket_.is_open()) return;
  const auto self = shared_from_this();
  connection_.Close(reason);
  asio::error_code ignored;
  socket_.close(ignored);
  timeout_.cancel();
  CountUnsent();
  owner_.OnClosed(*this);
}

}  // namespace quorate::zookeeper
