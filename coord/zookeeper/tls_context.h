// OpenSSL's side of the ZooKeeper port.

#ifndef QUORATE_COORD_ZOOKEEPER_TLS_CONTEXT_H_
#define QUORATE_COORD_ZOOKEEPER_TLS_CONTEXT_H_

#include <asio/ssl/context.hpp>
#include <string>

#include "coord/runtime/tls/credentials.h"

namespace quorate::zookeeper {

// The caller judges the certificate that a client shows, or its absence.
asio::ssl::context MakeTlsContext(const TlsCredentials& own,
                                  bool asks_for_certificate);

// The client's certificates in PEM form, after the handshake.
std::string ChainOf(SSL& connection);

}  // namespace quorate::zookeeper

#endif  // QUORATE_COORD_ZOOKEEPER_TLS_CONTEXT_H_
