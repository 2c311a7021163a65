#include "coord/runtime/tls/openssl.h"

#include <openssl/crypto.h>
#include <openssl/err.h>
#include <openssl/pem.h>

#include <ctime>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/strings/string_view.h"
#include "absl/time/time.h"

namespace quorate::openssl {
namespace {

// gRPC's threads outlive main() and may be in a handshake, so OpenSSL must not
// free its state at exit. The option counts only before OpenSSL's first use.
[[gnu::constructor]] void KeepOpenSslAtExit() {
  OPENSSL_init_crypto(OPENSSL_INIT_NO_ATEXIT, nullptr);
}

using Bio = Owned<BIO, BIO_free>;

Bio Reading(absl::string_view text) {
  return Bio(BIO_new_mem_buf(text.data(), static_cast<int>(text.size())));
}

std::string Written(absl::FunctionRef<void(BIO*)> write) {
  const Bio bio(BIO_new(BIO_s_mem()));
  write(bio.get());
  std::string text(BIO_ctrl_pending(bio.get()), '\0');
  BIO_read(bio.get(), text.data(), static_cast<int>(text.size()));
  return text;
}

// Otherwise OpenSSL would ask at the terminal.
int NoPassphrase(char*, int, int, void*) { return -1; }

}  // namespace

// Errors are cleared, because a connection on this thread would take them for
// its own.
std::vector<Certificate> ParseCertificates(absl::string_view pem) {
  const Bio bio = Reading(pem);
  std::vector<Certificate> all;
  while (X509* next =
             PEM_read_bio_X509(bio.get(), nullptr, NoPassphrase, nullptr))
    all.emplace_back(next);
  if (ERR_GET_REASON(ERR_peek_last_error()) != PEM_R_NO_START_LINE) all.clear();
  ERR_clear_error();
  return all;
}

Key ParseKey(absl::string_view pem) {
  Key key(PEM_read_bio_PrivateKey(Reading(pem).get(), nullptr, NoPassphrase,
                                  nullptr));
  ERR_clear_error();
  return key;
}

std::string ToPem(X509& certificate) {
  return Written([&](BIO* bio) { PEM_write_bio_X509(bio, &certificate); });
}

std::string ToPem(EVP_PKEY& key) {
  return Written([&](BIO* bio) {
    PEM_write_bio_PrivateKey(bio, &key, nullptr, nullptr, 0, nullptr, nullptr);
  });
}

std::string ToString(const X509_NAME& name) {
  // Like Java, and so ZooKeeper, it leaves UTF-8 unescaped.
  return Written([&](BIO* bio) {
    X509_NAME_print_ex(bio, &name, 0, XN_FLAG_RFC2253 & ~ASN1_STRFLGS_ESC_MSB);
  });
}

absl::Time ToTime(const ASN1_TIME& time) {
  std::tm parts = {};
  if (ASN1_TIME_to_tm(&time, &parts) != 1) return absl::InfinitePast();
  return absl::FromTM(parts, absl::UTCTimeZone());
}

}  // namespace quorate::openssl
