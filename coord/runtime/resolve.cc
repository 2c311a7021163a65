#include "coord/runtime/resolve.h"

#include <netdb.h>
#include <sys/socket.h>

#include <map>
#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "coord/runtime/host_port.h"

namespace quorate {

std::vector<std::string> EachServerOf(const std::string& endpoint) {
  const absl::StatusOr<server::HostPort> name = server::ParseHostPort(endpoint);
  addrinfo hints = {};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (!name.ok() ||
      getaddrinfo(name->host.c_str(), nullptr, &hints, &found) != 0) {
    return {};
  }
  std::map<int, std::set<std::string>> by_family;
  for (const addrinfo* each = found; each != nullptr; each = each->ai_next) {
    char host[NI_MAXHOST];
    if (getnameinfo(each->ai_addr, each->ai_addrlen, host, sizeof(host),
                    nullptr, 0, NI_NUMERICHOST) == 0) {
      by_family[each->ai_family].insert(
          server::HostPort{host, name->port}.ToString());
    }
  }
  freeaddrinfo(found);
  std::vector<std::string> all;
  for (const auto& [family, addresses] : by_family) {
    if (addresses.size() > 1) {
      all.insert(all.end(), addresses.begin(), addresses.end());
    }
  }
  return all;
}

}  // namespace quorate
