#include "tools/bench/net/tls_stream.h"

#include <openssl/err.h>

#include <memory>
#include <string>

#include "coord/runtime/tls/credentials.h"

namespace quorate::tools {
namespace {

int VerifyMember(int is_valid, X509_STORE_CTX* chain) {
  if (is_valid == 0 || X509_STORE_CTX_get_error_depth(chain) > 0)
    return is_valid;
  return NamedIn(openssl::ToPem(*X509_STORE_CTX_get0_cert(chain))).role ==
         Role::kMember;
}

}  // namespace

std::shared_ptr<SSL_CTX> MakeTlsContext(const TlsFiles& files) {
  if (files.empty()) return nullptr;
  std::shared_ptr<SSL_CTX> context(SSL_CTX_new(TLS_client_method()),
                                   SSL_CTX_free);
  constexpr unsigned char kHttp2[] = {2, 'h', '2'};
  SSL_CTX_set_alpn_protos(context.get(), kHttp2, sizeof(kHttp2));
  SSL_CTX_set_verify(context.get(), SSL_VERIFY_PEER, &VerifyMember);
  SSL_CTX_load_verify_file(context.get(), files.ca.c_str());
  SSL_CTX_use_certificate_chain_file(context.get(), files.cert.c_str());
  SSL_CTX_use_PrivateKey_file(context.get(), files.key.c_str(),
                              SSL_FILETYPE_PEM);
  return context;
}

TlsStream::TlsStream(SSL_CTX& context) : ssl_(SSL_new(&context)) {
  SSL_set_bio(ssl_.get(), BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
  SSL_set_connect_state(ssl_.get());
}

void TlsStream::Encrypt(std::string& plain, std::string& wire) {
  if (SSL_do_handshake(ssl_.get()) == 1 && !plain.empty() &&
      SSL_write(ssl_.get(), plain.data(), static_cast<int>(plain.size())) > 0)
    plain.clear();
  BIO* const out = SSL_get_wbio(ssl_.get());
  char* bytes = nullptr;
  const auto size = BIO_get_mem_data(out, &bytes);
  wire.append(bytes, bytes + size);
  BIO_reset(out);
}

bool TlsStream::Decrypt(absl::string_view wire, std::string& plain) {
  ERR_clear_error();
  BIO_write(SSL_get_rbio(ssl_.get()), wire.data(),
            static_cast<int>(wire.size()));
  char record[SSL3_RT_MAX_PLAIN_LENGTH];
  int size = 0;
  while ((size = SSL_read(ssl_.get(), record, sizeof(record))) > 0)
    plain.append(record, record + size);
  return SSL_get_error(ssl_.get(), size) == SSL_ERROR_WANT_READ;
}

}  // namespace quorate::tools
