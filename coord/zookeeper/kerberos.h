// Kerberos: the service's key, and the names that its clients get in ACLs.
// Thread-safe.

#ifndef QUORATE_COORD_ZOOKEEPER_KERBEROS_H_
#define QUORATE_COORD_ZOOKEEPER_KERBEROS_H_

#include <memory>
#include <string>
#include <utility>

#include "absl/status/statusor.h"
#include "coord/zookeeper/kerberos_names.h"

struct gss_cred_id_struct;

namespace quorate::zookeeper {

struct KerberosOptions {
  std::string keytab;
  std::string principal;  // such as zookeeper/a.example@EXAMPLE.ORG
  NamingOptions naming;
};

class Kerberos {
 public:
  // Fails if the keytab has no key of the principal. The keytab is read again
  // for every login, so its keys can be replaced.
  static absl::StatusOr<std::shared_ptr<const Kerberos>> Open(
      const KerberosOptions& options);
  ~Kerberos();

  Kerberos(const Kerberos&) = delete;
  Kerberos& operator=(const Kerberos&) = delete;

  gss_cred_id_struct* credential() const { return credential_; }
  // Returns the id of an authenticated client in a sasl ACL. `client` has
  // no realm if that is the default one.
  absl::StatusOr<std::string> UserOf(const std::string& client) const;

 private:
  explicit Kerberos(KerberosNames names) : names_(std::move(names)) {}

  const KerberosNames names_;
  gss_cred_id_struct* credential_ = nullptr;
};

}  // namespace quorate::zookeeper

#endif  // QUORATE_COORD_ZOOKEEPER_KERBEROS_H_
