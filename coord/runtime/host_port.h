// HostPort: "host:port" as flags have it.

#ifndef QUORATE_COORD_RUNTIME_HOST_PORT_H_
#define QUORATE_COORD_RUNTIME_HOST_PORT_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"

namespace quorate::server {

struct HostPort {
  std::string host;   // without the brackets of an IPv6 address
  uint16_t port = 0;  // 0: any free one

  // "0.0.0.0" and "::": every interface, so nothing that a peer can reach.
  bool IsWildcard() const;
  bool IsLoopback() const;
  // With brackets again.
  std::string ToString() const;
};

// Names, IPv4 addresses and IPv6 addresses in brackets. InvalidArgument, with
// what was expected and what was found.
absl::StatusOr<HostPort> ParseHostPort(absl::string_view text);

// Splits a list at commas and white space, and skips empty items.
std::vector<std::string> SplitList(absl::string_view text);

// Returns the HOST:PORT of an address to connect to, which may have a scheme as
// in "http://a:7400/". InvalidArgument also for port 0 and for a TLS scheme.
absl::StatusOr<std::string> ParseEndpoint(absl::string_view text);

// Parses a list of at least one endpoint.
absl::StatusOr<std::vector<std::string>> ParseEndpoints(absl::string_view text);

}  // namespace quorate::server

#endif  // QUORATE_COORD_RUNTIME_HOST_PORT_H_
