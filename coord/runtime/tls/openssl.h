// Ownership of OpenSSL's objects, and their conversion from and to PEM.

#ifndef QUORATE_COORD_RUNTIME_TLS_OPENSSL_H_
#define QUORATE_COORD_RUNTIME_TLS_OPENSSL_H_

#include <openssl/evp.h>
#include <openssl/x509.h>

#include <memory>
#include <string>
#include <vector>

#include "absl/strings/string_view.h"
#include "absl/time/time.h"

namespace quorate::openssl {

template <auto kFree>
struct Free {
  void operator()(auto* object) const { kFree(object); }
};

template <typename T, auto kFree>
using Owned = std::unique_ptr<T, Free<kFree>>;

using Certificate = Owned<X509, X509_free>;
using Key = Owned<EVP_PKEY, EVP_PKEY_free>;

// Returns nothing if any of them is damaged.
std::vector<Certificate> ParseCertificates(absl::string_view pem);
// Returns null if there is no key, or if it is encrypted.
Key ParseKey(absl::string_view pem);

std::string ToPem(X509& certificate);
std::string ToPem(EVP_PKEY& key);
// As in RFC 2253.
std::string ToString(const X509_NAME& name);
absl::Time ToTime(const ASN1_TIME& time);

}  // namespace quorate::openssl

#endif  // QUORATE_COORD_RUNTIME_TLS_OPENSSL_H_
