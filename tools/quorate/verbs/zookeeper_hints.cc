#include "tools/quorate/verbs/zookeeper_hints.h"

#include <netdb.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

#include <algorithm>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/match.h"
#include "coord/runtime/address_book.h"
#include "coord/runtime/host_port.h"
#include "tools/common/failure.h"

namespace quorate::tools {
namespace {

// ZooKeeper answers "srvr" by default, even without a quorum. A gRPC port
// sends a binary frame.
bool IsZooKeeperPort(const std::string& ip_and_port) {
  const auto address = server::ParseHostPort(ip_and_port);
  addrinfo hints = {};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (!address.ok() ||
      getaddrinfo(address->host.c_str(), std::to_string(address->port).c_str(),
                  &hints, &found) != 0) {
    return false;
  }
  std::string answer(64, '\0');
  const int fd = socket(found->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
  const timeval timeout = {.tv_sec = 0, .tv_usec = 300'000};
  setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof(timeout));
  setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof(timeout));
  const bool has_answered =
      connect(fd, found->ai_addr, found->ai_addrlen) == 0 &&
      send(fd, "srvr", 4, MSG_NOSIGNAL) == 4 &&
      recv(fd, answer.data(), answer.size(), 0) > 0;
  close(fd);
  freeaddrinfo(found);
  return has_answered && (absl::StartsWith(answer, "Zookeeper version") ||
                          absl::StartsWith(answer, "This ZooKeeper"));
}

}  // namespace

absl::Status WithPortHint(const absl::Status& status,
                          const std::vector<std::string>& endpoints) {
  const std::string kind = KindOf(status);
  if (kind != "Unreachable" && kind != "Timeout") return status;
  bool has_address = endpoints.empty();
  for (const std::string& endpoint : endpoints) {
    auto addresses = AddressBook::Get().Await(endpoint, AddressBook::kFreshMs);
    if (!addresses.ok()) continue;
    has_address = true;
    if (addresses->empty()) addresses->push_back(endpoint);  // It is no name.
    if (std::ranges::any_of(*addresses, IsZooKeeperPort)) {
      return WithHint(status,
                      endpoint +
                          " is a port for ZooKeeper clients; quorate needs the "
                          "member's gRPC port, its --listen (default 7400)");
    }
  }
  return has_address ? status
                     : WithHint(status,
                                "no member was asked; check the host names and "
                                "the name servers, or give IP addresses");
}

}  // namespace quorate::tools
