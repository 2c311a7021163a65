// TlsStream: the client's side of TLS for HTTP/2, between buffers.

#ifndef QUORATE_TOOLS_BENCH_NET_TLS_STREAM_H_
#define QUORATE_TOOLS_BENCH_NET_TLS_STREAM_H_

#include <openssl/ssl.h>

#include <memory>
#include <string>

#include "absl/strings/string_view.h"
#include "coord/runtime/tls/files.h"
#include "coord/runtime/tls/openssl.h"

namespace quorate::tools {

// Returns null for empty `files`. With unusable ones, every handshake fails.
std::shared_ptr<SSL_CTX> MakeTlsContext(const TlsFiles& files);

class TlsStream {
 public:
  explicit TlsStream(SSL_CTX& context);

  // Takes all of `plain` once the handshake is over, and appends to `wire`.
  void Encrypt(std::string& plain, std::string& wire);
  // Appends to `plain`. Returns false if the connection has failed.
  bool Decrypt(absl::string_view wire, std::string& plain);

 private:
  const openssl::Owned<SSL, SSL_free> ssl_;
};

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_BENCH_NET_TLS_STREAM_H_
