#include "coord/runtime/resolve.h"

#include <netdb.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <map>
#include <set>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/cord.h"
#include "absl/strings/str_cat.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/host_port.h"

namespace quorate {
namespace {

constexpr char kUnknownNamePayload[] = "quorate/unknown-name";

bool MeansUnknownName(int error) {
  return error == EAI_NONAME || error == EAI_NODATA;
}

std::string WhyNotResolved(int error, int error_number) {
  if (MeansUnknownName(error)) return "the name is unknown";
  switch (error) {
    case EAI_AGAIN:
      return "no name server gave an answer";
    case EAI_SYSTEM:
      return std::generic_category().message(error_number);
    default:
      return gai_strerror(error);
  }
}

bool HasIpv6() {
  sockaddr_in6 loopback = {};
  loopback.sin6_family = AF_INET6;
  loopback.sin6_addr = in6addr_loopback;
  const int probe = socket(AF_INET6, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (probe < 0) return errno != EAFNOSUPPORT;
  const bool can_bind = bind(probe, reinterpret_cast<sockaddr*>(&loopback),
                             sizeof(loopback)) == 0;
  close(probe);
  return can_bind;
}

// As in gRPC's own resolver, IPv4 goes before unique local IPv6 addresses (RFC
// 6724), and a machine without IPv6 does not try it.
std::vector<std::string> InOrderOfUse(std::vector<std::string> addresses) {
  const auto is_ipv6 = [](const std::string& each) {
    return each.starts_with('[');
  };
  const size_t ipv6 = std::ranges::count_if(addresses, is_ipv6);
  if (ipv6 > 0 && ipv6 < addresses.size() && !HasIpv6()) {
    std::erase_if(addresses, is_ipv6);
  }
  std::stable_partition(
      addresses.begin(), addresses.end(), [](const std::string& each) {
        return !each.starts_with("[fc") && !each.starts_with("[fd");
      });
  return addresses;
}

}  // namespace

bool HasHostName(const std::string& endpoint) {
  const absl::StatusOr<server::HostPort> parsed =
      server::ParseHostPort(endpoint);
  return parsed.ok() && !endpoint.starts_with('[') &&
         parsed->host.find_first_not_of("0123456789.") != std::string::npos;
}

absl::StatusOr<std::vector<std::string>> Resolve(const std::string& endpoint) {
  ASSIGN_OR_RETURN(const server::HostPort name,
                   server::ParseHostPort(endpoint));
  addrinfo hints = {};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (const int error = getaddrinfo(name.host.c_str(), nullptr, &hints, &found);
      error != 0) {
    const std::string why = WhyNotResolved(error, errno);
    const absl::Status failure = absl::UnavailableError(absl::StrCat(
        "the look-up of the host name ", name.host, " failed: ", why,
        " (check it with `getent hosts ", name.host, "`)"));
    return MeansUnknownName(error) ? AsUnknownName(failure) : failure;
  }
  std::vector<std::string> addresses;
  for (const addrinfo* each = found; each != nullptr; each = each->ai_next) {
    char host[NI_MAXHOST];
    if (getnameinfo(each->ai_addr, each->ai_addrlen, host, sizeof(host),
                    nullptr, 0, NI_NUMERICHOST) != 0) {
      continue;
    }
    std::string address = server::HostPort{host, name.port}.ToString();
    if (std::ranges::count(addresses, address) == 0) {
      addresses.push_back(std::move(address));
    }
  }
  freeaddrinfo(found);
  return InOrderOfUse(std::move(addresses));
}

absl::Status AsUnknownName(absl::Status error) {
  error.SetPayload(kUnknownNamePayload, absl::Cord());
  return error;
}

bool IsUnknownName(const absl::Status& error) {
  return error.GetPayload(kUnknownNamePayload).has_value();
}

std::vector<std::string> EachServerAmong(
    const std::vector<std::string>& addresses) {
  std::map<bool, std::set<std::string>> by_family;
  for (const std::string& address : addresses) {
    by_family[address.starts_with('[')].insert(address);
  }
  std::vector<std::string> all;
  for (const auto& [is_ipv6, of_family] : by_family) {
    if (of_family.size() > 1) {
      all.insert(all.end(), of_family.begin(), of_family.end());
    }
  }
  return all;
}

std::vector<std::string> EachServerOf(const std::string& endpoint) {
  return EachServerAmong(
      Resolve(endpoint).value_or(std::vector<std::string>()));
}

}  // namespace quorate
