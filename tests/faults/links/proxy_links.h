// Links through a proxy in this process, for which nobody needs special rights.
//
// Nodes are told apart by the address that they connect from
// (SourceAddressOf(); any other is kClients). A link that is cut holds the
// bytes back, so that healing it lets them through at once, which TCP would do
// within its time for the next attempt. One thread, and at most 256 KB held for
// each direction of a connection.

#ifndef QUORATE_TESTS_FAULTS_LINKS_PROXY_LINKS_H_
#define QUORATE_TESTS_FAULTS_LINKS_PROXY_LINKS_H_

#include <cstddef>
#include <cstdint>
#include <memory>

#include "tests/faults/links/links.h"

namespace quorate::faults {

// The proxy keeps this many connections on which the server has not sent
// anything yet, and resets the oldest to make room. While a server or the proxy
// is slow, every client gives up its attempt within seconds and makes a new
// one. The old ones would pile up, because only the server can complete a
// close, and gRPC keeps an abandoned attempt open for a minute.
inline constexpr size_t kMaxUnansweredConnections = 400;

// `seed` decides jitter and loss.
std::unique_ptr<Links> MakeProxyLinks(uint64_t seed);

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_LINKS_PROXY_LINKS_H_
