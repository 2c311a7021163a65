// Gatekeeper: decides who may call a server, on all of its ports, and writes
// the audit log.
//
// A caller that uses TLS is held to the table in access.h. A caller in
// plaintext may do everything, until TLS is required. Thread-safe.

#ifndef QUORATE_COORD_RUNTIME_TLS_GATEKEEPER_H_
#define QUORATE_COORD_RUNTIME_TLS_GATEKEEPER_H_

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "coord/runtime/logger.h"
#include "coord/runtime/rate_limiter.h"
#include "coord/runtime/tls/certificate_watcher.h"
#include "coord/runtime/tls/credentials.h"
#include "coord/runtime/tls/principal.h"

namespace quorate {

// The other end of a connection.
struct Remote {
  std::string address;
  bool uses_tls = false;
  std::string chain = {};  // its certificates in PEM form, if it has shown any
  // Set by Gatekeeper::Admit() if the chain is valid.
  std::optional<Principal> principal = {};
};

class Gatekeeper {
 public:
  // `source` is null for a server without TLS. `logger` must outlive this.
  Gatekeeper(std::shared_ptr<TlsSource> source, server::Logger& logger);

  // The server's own, as last renewed; null without TLS.
  std::shared_ptr<const TlsCredentials> credentials() const {
    return watcher_ ? watcher_->source().current() : nullptr;
  }
  bool has_tls() const { return watcher_.has_value(); }
  bool requires_tls() const { return requires_tls_; }
  // Returns whether that is a change.
  bool RequireTls(bool required) {
    return requires_tls_.exchange(required) != required;
  }

  // Admits only operators and brokers to `method`, even while plaintext is
  // allowed, because other clients must log in on the ZooKeeper port.
  void Reserve(absl::string_view method);

  // For the rule member=host.
  void SetMemberHosts(std::vector<std::string> hosts);

  // Holds a caller to the table, also if TLS is not required. Audits nothing.
  absl::Status Judge(absl::string_view method, Remote& remote);
  // These three audit the denial that they return, which is Unauthenticated or
  // PermissionDenied.
  absl::Status Admit(absl::string_view method, Remote& remote);
  // For an admitted call that claims to come from the member or broker `id`.
  absl::Status CheckClaim(absl::string_view method, const Remote& remote,
                          Role role, uint64_t id);
  absl::Status Deny(absl::string_view method, const Remote& remote,
                    absl::Status why);

  // Records an operator's action. Only a membership change has a `change_id`.
  void Audit(absl::string_view what, const Remote& remote,
             absl::string_view verdict, uint64_t change_id = 0);
  // Records an action that its caller repeats until it takes effect. The same
  // caller, action and verdict are logged once a second.
  void AuditRepeated(absl::string_view what, const Remote& remote,
                     absl::string_view verdict);

  // Records that the port at `address` does not follow requires_tls().
  void SetOwnTlsPolicy(const std::string& address, bool requires_tls);
  // Those of the listening `addresses` on which other machines are served in
  // plaintext. Empty ones are skipped.
  std::vector<std::string> Exposed(std::vector<std::string> addresses) const;
  void WarnIfExposed(std::vector<std::string> addresses);

 private:
  bool IsReserved(absl::string_view method);

  server::Logger& logger_;
  std::optional<CertificateWatcher> watcher_;
  std::atomic<bool> requires_tls_ = false;
  mutable std::mutex mutex_;
  std::map<std::string, bool> port_requires_tls_;  // guarded by mutex_
  std::vector<std::string> reserved_;              // guarded by mutex_
  std::shared_ptr<const std::vector<std::string>> member_hosts_ =
      std::make_shared<std::vector<std::string>>();       // guarded by mutex_
  server::RateLimiter denials_{/*period_us=*/1'000'000};  // guarded by mutex_
  server::RateLimiter repetitions_{/*period_us=*/1'000'000};  // likewise
};

}  // namespace quorate

#endif  // QUORATE_COORD_RUNTIME_TLS_GATEKEEPER_H_
