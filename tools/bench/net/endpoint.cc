#include "tools/bench/net/endpoint.h"

#include <netdb.h>
#include <sys/socket.h>

#include <cstddef>
#include <cstring>
#include <string>
#include <vector>

#include "absl/strings/string_view.h"
#include "absl/strings/strip.h"

namespace quorate::tools {
namespace {

Endpoint ResolveOne(const std::string& name) {
  Endpoint endpoint{.name = name, .addresses = {}};
  const size_t colon = name.rfind(':');
  if (colon == std::string::npos) return endpoint;
  absl::string_view host = absl::string_view(name).substr(0, colon);
  if (absl::ConsumePrefix(&host, "[")) absl::ConsumeSuffix(&host, "]");
  addrinfo wanted = {};
  wanted.ai_flags = AI_NUMERICSERV;
  wanted.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (getaddrinfo(std::string(host).c_str(), name.c_str() + colon + 1, &wanted,
                  &found) != 0) {
    return endpoint;
  }
  for (const addrinfo* each = found; each != nullptr; each = each->ai_next) {
    std::memcpy(&endpoint.addresses.emplace_back(), each->ai_addr,
                each->ai_addrlen);
  }
  freeaddrinfo(found);
  return endpoint;
}

}  // namespace

std::vector<Endpoint> Resolve(const std::vector<std::string>& names,
                              const TlsFiles& tls) {
  std::vector<Endpoint> endpoints;
  for (const std::string& name : names)
    endpoints.emplace_back(ResolveOne(name)).tls = MakeTlsContext(tls);
  return endpoints;
}

}  // namespace quorate::tools
