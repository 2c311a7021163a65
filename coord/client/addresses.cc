#include "coord/client/addresses.h"

#include <netdb.h>
#include <sys/socket.h>

#include <map>
#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "coord/runtime/host_port.h"

namespace quorate::client {
namespace {

// By family, because a single server often has one address of each.
std::map<int, std::set<std::string>> Resolve(const std::string& endpoint) {
  const absl::StatusOr<server::HostPort> name = server::ParseHostPort(endpoint);
  addrinfo hints = {};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (!name.ok() ||
      getaddrinfo(name->host.c_str(), nullptr, &hints, &found) != 0)
    return {};
  std::map<int, std::set<std::string>> addresses;
  for (const addrinfo* each = found; each != nullptr; each = each->ai_next) {
    char host[NI_MAXHOST];
    if (getnameinfo(each->ai_addr, each->ai_addrlen, host, sizeof(host),
                    nullptr, 0, NI_NUMERICHOST) == 0) {
      addresses[each->ai_family].insert(
          server::HostPort{host, name->port}.ToString());
    }
  }
  freeaddrinfo(found);
  return addresses;
}

}  // namespace

std::vector<std::string> WithEachAddress(
    const std::vector<std::string>& endpoints) {
  // A list names each server, and a slow name in it must not hold up the
  // others.
  if (endpoints.size() != 1) return endpoints;
  std::vector<std::string> all = endpoints;
  for (const auto& [family, addresses] : Resolve(endpoints.front())) {
    if (addresses.size() > 1)
      all.insert(all.end(), addresses.begin(), addresses.end());
  }
  return all;
}

}  // namespace quorate::client
