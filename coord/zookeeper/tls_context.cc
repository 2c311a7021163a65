#include "coord/zookeeper/tls_context.h"

#include <openssl/ssl.h>

#include <asio/buffer.hpp>
#include <string>

#include "coord/runtime/tls/openssl.h"

namespace quorate::zookeeper {

asio::ssl::context MakeTlsContext(const TlsCredentials& own,
                                  bool asks_for_certificate) {
  asio::ssl::context context(asio::ssl::context::tls_server);
  SSL_CTX* const native = context.native_handle();
  SSL_CTX_set_min_proto_version(native, TLS1_2_VERSION);
  // A resumed session would not show its chain again.
  SSL_CTX_set_session_cache_mode(native, SSL_SESS_CACHE_OFF);
  SSL_CTX_set_options(native, SSL_OP_NO_TICKET | SSL_OP_NO_RENEGOTIATION);
  SSL_CTX_set_num_tickets(native, 0);
  // The files were checked. Should one fail here, so does every handshake.
  asio::error_code ignored;
  context.use_certificate_chain(asio::buffer(own.pem().cert), ignored);
  context.use_private_key(asio::buffer(own.pem().key), asio::ssl::context::pem,
                          ignored);
  if (!own.pem().ca.empty())
    context.add_certificate_authority(asio::buffer(own.pem().ca), ignored);
  if (!asks_for_certificate) return context;
  // The handshake only proves that the client holds the key of what it shows.
  // It is judged afterwards, so that anyone can ask "ruok".
  SSL_CTX_set_verify(native, SSL_VERIFY_PEER,
                     [](int, X509_STORE_CTX*) { return 1; });
  // Java picks the key of its store by these names.
  for (const openssl::Certificate& authority :
       openssl::ParseCertificates(own.pem().ca)) {
    SSL_CTX_add_client_CA(native, authority.get());
  }
  return context;
}

std::string ChainOf(SSL& connection) {
  X509* const proved = SSL_get0_peer_certificate(&connection);
  if (proved == nullptr) return "";
  // On a server, this chain holds only the other certificates.
  const STACK_OF(X509)* const chain = SSL_get_peer_cert_chain(&connection);
  std::string pem = openssl::ToPem(*proved);
  for (int i = 0; i < sk_X509_num(chain); ++i)
    pem += openssl::ToPem(*sk_X509_value(chain, i));
  return pem;
}

}  // namespace quorate::zookeeper
