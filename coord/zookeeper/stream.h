// Stream: reads and writes a non-blocking socket, in plaintext or with TLS.
//
// OpenSSL uses the socket directly, so an idle stream holds no buffers; Asio's
// TLS stream would keep 68 KiB. One thread at a time may use it.

#ifndef QUORATE_COORD_ZOOKEEPER_STREAM_H_
#define QUORATE_COORD_ZOOKEEPER_STREAM_H_

#include <openssl/ssl.h>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "absl/types/span.h"

namespace quorate::zookeeper {

class Stream {
 public:
  // The most plaintext that one TLS record holds.
  static constexpr size_t kRecordBytes = size_t{16} << 10;

  // What the caller does next.
  enum class Next : uint8_t { kProceed, kAwaitInput, kAwaitOutput, kClose };
  struct Result {
    size_t bytes = 0;
    Next next = Next::kProceed;
  };

  // `socket` stays the caller's. Without `tls`, the stream is plaintext.
  Stream(int socket, SSL_CTX* tls);

  bool uses_tls() const { return ssl_ != nullptr; }
  // Takes the next step of the TLS handshake, which costs milliseconds. After
  // the last, sets `chain` to the client's certificates, or to an error.
  Next Handshake(absl::StatusOr<std::string>& chain);

  // REQUIRES: at least kRecordBytes fit, so that OpenSSL keeps nothing back.
  Result Read(absl::Span<char> buffer);
  // Bytes that were not written must be offered again.
  Result Write(absl::Span<const absl::string_view> pieces);

  // Ends TLS with close_notify, without which clients suspect a truncation.
  void EndOutput();

  // What the kernel holds for this socket.
  size_t UnreadBytes() const;
  size_t UnsentBytes() const;

 private:
  // Interprets the result of a call of OpenSSL.
  Result TlsResult(int returned) const;

  const int socket_;
  std::unique_ptr<SSL, decltype(&SSL_free)> ssl_{nullptr, &SSL_free};
};

}  // namespace quorate::zookeeper

#endif  // QUORATE_COORD_ZOOKEEPER_STREAM_H_
