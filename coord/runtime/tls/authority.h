// A small certificate authority, for those who have none. Keys are ECDSA P-256.

#ifndef QUORATE_COORD_RUNTIME_TLS_AUTHORITY_H_
#define QUORATE_COORD_RUNTIME_TLS_AUTHORITY_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/time/time.h"

namespace quorate {

// Both in PEM form.
struct CertificateAndKey {
  std::string cert;
  std::string key;
};

// Makes a self-signed CA. A certificate's validity begins a few minutes ago,
// because clocks differ.
absl::StatusOr<CertificateAndKey> MakeAuthority(const std::string& name,
                                                absl::Time expiry);

// `name` is the common name; see principal.h. `hosts` are the names and IP
// addresses of a server, for clients that check them. Returns InvalidArgument
// for an unusable name, host or authority.
absl::StatusOr<CertificateAndKey> IssueCertificate(
    const CertificateAndKey& authority, const std::string& name,
    const std::vector<std::string>& hosts, absl::Time expiry);

}  // namespace quorate

#endif  // QUORATE_COORD_RUNTIME_TLS_AUTHORITY_H_
