// OpenSSL's side of the ZooKeeper port.

#ifndef QUORATE_COORD_ZOOKEEPER_TLS_CONTEXT_H_
#define QUORATE_COORD_ZOOKEEPER_TLS_CONTEXT_H_

#include <asio/ssl/context.hpp>
#include <string>

#include "coord/runtime/tls/credentials.h"

namespace quorate::zookeeper {

// Like ZooKeeper's default, it demands a client certificate from the CA.
asio::ssl::context MakeTlsContext(const TlsCredentials& own);

// The client's certificates in PEM form, after the handshake.
std::string ChainOf(SSL& connection);

}  // namespace quorate::zookeeper

#endif  // QUORATE_COORD_ZOOKEEPER_TLS_CONTEXT_H_
