// Endpoint: a member's addresses, looked up once, as a load generator must not
// wait for names while it measures.

#ifndef QUORATE_TOOLS_BENCH_NET_ENDPOINT_H_
#define QUORATE_TOOLS_BENCH_NET_ENDPOINT_H_

#include <sys/socket.h>

#include <memory>
#include <string>
#include <vector>

#include "tools/bench/net/tls_stream.h"

namespace quorate::tools {

struct Endpoint {
  std::string name;  // "HOST:PORT"; an IPv6 address stands in brackets
  // In the order in which they are to be tried; empty: the name is not known.
  std::vector<sockaddr_storage> addresses;
  std::shared_ptr<SSL_CTX> tls = {};  // null for plaintext
};

std::vector<Endpoint> Resolve(const std::vector<std::string>& names,
                              const TlsFiles& tls = {});

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_BENCH_NET_ENDPOINT_H_
