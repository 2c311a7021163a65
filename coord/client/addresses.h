// Endpoints that stand for several servers: a list, or one name with several
// addresses, as a Kubernetes service has.

#ifndef QUORATE_COORD_CLIENT_ADDRESSES_H_
#define QUORATE_COORD_CLIENT_ADDRESSES_H_

#include <cstdint>
#include <string>
#include <vector>

namespace quorate::client {

// Splits each "a:1,b:2", as the programs print it, into its endpoints.
std::vector<std::string> SplitEndpointLists(
    const std::vector<std::string>& lists);

// If the only endpoint is such a name, adds its addresses, so that all are
// tried: gRPC would always take the first that connects. The name stays, for
// when its addresses change. Waits up to `timeout_ms` for the name's look-up.
std::vector<std::string> WithEachAddress(
    const std::vector<std::string>& endpoints, int64_t timeout_ms = 30'000);

}  // namespace quorate::client

#endif  // QUORATE_COORD_CLIENT_ADDRESSES_H_
