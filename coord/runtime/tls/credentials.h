// TlsCredentials: one checked version of a program's TlsFiles. TlsSource keeps
// the newest one. Both are thread-safe.

#ifndef QUORATE_COORD_RUNTIME_TLS_CREDENTIALS_H_
#define QUORATE_COORD_RUNTIME_TLS_CREDENTIALS_H_

#include <atomic>
#include <cstdint>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <utility>

#include "absl/container/flat_hash_map.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "absl/time/time.h"
#include "absl/types/span.h"
#include "coord/runtime/tls/files.h"
#include "coord/runtime/tls/openssl.h"
#include "coord/runtime/tls/principal.h"
#include "coord/runtime/tls/role_map.h"

namespace quorate {

// The contents of TlsFiles.
struct TlsPem {
  std::string cert;
  std::string key;
  std::string ca;

  bool operator==(const TlsPem&) const = default;
};

class TlsCredentials : public std::enable_shared_from_this<TlsCredentials> {
 public:
  // Returns InvalidArgument, naming the file, if one is not what it should be.
  static absl::StatusOr<std::shared_ptr<const TlsCredentials>> Parse(
      TlsPem pem, const TlsFiles& names);

  // Returns whom the first certificate of `chain` names, if the CA vouches for
  // it now; otherwise Unauthenticated, with the reason. That the caller holds
  // its key is for the handshake to prove. See RoleMap for `member_hosts`.
  absl::StatusOr<Principal> Identify(
      absl::string_view chain,
      absl::Span<const std::string> member_hosts = {}) const;
  // For a client: whether the CA vouches that `chain` is that of a server in
  // this role at `host`.
  absl::Status CheckPeer(absl::string_view chain, Role role,
                         const std::string& host) const;
  // Whether the other servers would accept these credentials as a server's.
  absl::Status CheckServer(Role role) const;
  // Whether OpenSSL would show the certificate to a client.
  absl::Status CheckServable() const;
  // Copies the intermediate certificates that clients have shown to `old`, so
  // that their resumed sessions stay valid. They are verified again.
  void InheritIntermediates(const TlsCredentials& old) const;

  const TlsPem& pem() const { return pem_; }
  const Principal& principal() const { return principal_; }
  absl::Time issued() const { return issued_; }
  // Of the certificate, or of an issuer if that is sooner.
  absl::Time expiry() const { return expiry_; }

 private:
  struct Verified {
    Principal principal;
    absl::Time expiry;
  };

  explicit TlsCredentials(TlsPem pem) : pem_(std::move(pem)) {}

  absl::StatusOr<Verified> Verify(absl::string_view chain, int purpose) const;

  const TlsPem pem_;
  openssl::Owned<X509_STORE, X509_STORE_free> trusted_;
  RoleMap roles_;
  Principal principal_;
  absl::Time issued_;
  absl::Time expiry_;
  // Every call is identified, and a signature takes far longer than a call.
  mutable std::mutex mutex_;
  mutable absl::flat_hash_map<std::string, Verified> verified_;
  // Those of valid chains. A resumed TLS session shows only its first
  // certificate.
  mutable std::set<std::string> intermediates_;
};

class TlsSource {
 public:
  // Returns null for empty `files`, and InvalidArgument for unusable ones.
  static absl::StatusOr<std::shared_ptr<TlsSource>> Open(const TlsFiles& files);
  // The same for a port that only serves. Without a CA it trusts no client.
  static absl::StatusOr<std::shared_ptr<TlsSource>> OpenWithOptionalCa(
      const TlsFiles& files);

  std::shared_ptr<const TlsCredentials> current() const;
  // Reads the files at most once a second, so it may block on the disk. Files
  // that cannot be used, as in the middle of a renewal, change nothing.
  std::shared_ptr<const TlsCredentials> Refreshed();

  // From now on, only Use() changes the credentials.
  void StopRefreshing() { refreshes_ = false; }
  // Returns null if the files have not changed. Does not change current().
  absl::StatusOr<std::shared_ptr<const TlsCredentials>> ReadChanged() const;
  void Use(std::shared_ptr<const TlsCredentials> credentials);

 private:
  explicit TlsSource(TlsFiles files) : files_(std::move(files)) {}

  const TlsFiles files_;
  mutable std::mutex mutex_;
  std::shared_ptr<const TlsCredentials> current_;
  int64_t refreshed_ms_ = 0;
  std::atomic<bool> refreshes_ = true;
};

// Whom the first certificate in `pem` names, verified or not.
Principal NamedIn(absl::string_view pem);

}  // namespace quorate

#endif  // QUORATE_COORD_RUNTIME_TLS_CREDENTIALS_H_
