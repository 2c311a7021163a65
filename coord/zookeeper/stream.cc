#include "coord/zookeeper/stream.h"

#include <linux/sockios.h>
#include <openssl/err.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include <array>
#include <cerrno>
#include <string>

#include "absl/container/inlined_vector.h"
#include "absl/strings/str_cat.h"
#include "coord/base/check.h"
#include "coord/zookeeper/tls_context.h"

namespace quorate::zookeeper {
namespace {

size_t QueuedBytes(int socket, uint32_t request) {
  int bytes = 0;
  return ioctl(socket, request, &bytes) == 0 ? static_cast<size_t>(bytes) : 0;
}

Stream::Result SocketResult(ssize_t returned, Stream::Next if_blocked) {
  if (returned > 0) return {static_cast<size_t>(returned)};
  const bool is_blocked = returned < 0 && (errno == EAGAIN || errno == EINTR);
  return {0, is_blocked ? if_blocked : Stream::Next::kClose};
}

}  // namespace

Stream::Stream(int socket, SSL_CTX* tls) : socket_(socket) {
  if (tls == nullptr) return;
  ssl_.reset(SSL_new(tls));
  // Both fail only for lack of memory.
  QUORATE_CHECK(ssl_ != nullptr && SSL_set_fd(ssl_.get(), socket) == 1);
  SSL_set_mode(ssl_.get(), SSL_MODE_RELEASE_BUFFERS |
                               SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER |
                               SSL_MODE_ENABLE_PARTIAL_WRITE);
  // A client that only closes its side still gets its replies.
  SSL_set_options(ssl_.get(), SSL_OP_IGNORE_UNEXPECTED_EOF);
}

Stream::Next Stream::Handshake(absl::StatusOr<std::string>& chain) {
  ERR_clear_error();
  const Next next = TlsResult(SSL_accept(ssl_.get())).next;
  if (next == Next::kProceed) chain = ChainOf(*ssl_);
  if (next != Next::kClose) return next;
  const char* reason = ERR_reason_error_string(ERR_get_error());
  chain = absl::UnauthenticatedError(
      absl::StrCat("the TLS handshake failed: ",
                   reason != nullptr ? reason : "the connection was closed"));
  return next;
}

Stream::Result Stream::Read(absl::Span<char> buffer) {
  if (!uses_tls()) {
    return SocketResult(recv(socket_, buffer.data(), buffer.size(), 0),
                        Next::kAwaitInput);
  }
  ERR_clear_error();
  return TlsResult(
      SSL_read(ssl_.get(), buffer.data(), static_cast<int>(buffer.size())));
}

Stream::Result Stream::Write(absl::Span<const absl::string_view> pieces) {
  size_t size = 0;
  if (uses_tls()) {
    std::array<char, kRecordBytes> record;
    for (const absl::string_view piece : pieces)
      size += piece.copy(record.data() + size, record.size() - size);
    ERR_clear_error();
    return TlsResult(
        SSL_write(ssl_.get(), record.data(), static_cast<int>(size)));
  }
  absl::InlinedVector<iovec, 32> vectors;
  for (const absl::string_view piece : pieces) {
    vectors.push_back({const_cast<char*>(piece.data()), piece.size()});
    size += piece.size();
  }
  msghdr message = {};
  message.msg_iov = vectors.data();
  message.msg_iovlen = vectors.size();
  const Result result = SocketResult(sendmsg(socket_, &message, MSG_NOSIGNAL),
                                     Next::kAwaitOutput);
  const bool is_full = result.bytes > 0 && result.bytes < size;
  return is_full ? Result{result.bytes, Next::kAwaitOutput} : result;
}

void Stream::EndOutput() {
  if (uses_tls()) SSL_shutdown(ssl_.get());
  shutdown(socket_, SHUT_WR);
}

size_t Stream::UnreadBytes() const { return QueuedBytes(socket_, SIOCINQ); }

size_t Stream::UnsentBytes() const { return QueuedBytes(socket_, SIOCOUTQNSD); }

Stream::Result Stream::TlsResult(int returned) const {
  if (returned > 0) return {static_cast<size_t>(returned)};
  const int error = SSL_get_error(ssl_.get(), returned);
  if (error == SSL_ERROR_WANT_READ) return {0, Next::kAwaitInput};
  return {0, error == SSL_ERROR_WANT_WRITE ? Next::kAwaitOutput : Next::kClose};
}

}  // namespace quorate::zookeeper
