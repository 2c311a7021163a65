// KerberosNames: turns a client's principal into the name that ACLs use, as
// ZooKeeper does. Thread-safe.

#ifndef QUORATE_COORD_ZOOKEEPER_KERBEROS_NAMES_H_
#define QUORATE_COORD_ZOOKEEPER_KERBEROS_NAMES_H_

#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"

namespace quorate::zookeeper {

struct NamingOptions {
  std::string rules = "DEFAULT";  // as in ZooKeeper's security.auth_to_local
  bool removes_host = false;
  bool removes_realm = false;
};

class KerberosNames {
 public:
  // Returns InvalidArgument, naming the rule, for one that is malformed.
  static absl::StatusOr<KerberosNames> Parse(const NamingOptions& options,
                                             std::string default_realm);

  // A principal for which no rule gives a short name keeps its full name.
  // Unauthenticated: it is not of the form NAME[/HOST]@REALM.
  absl::StatusOr<std::string> NameOf(const std::string& principal) const;

 private:
  struct Rule;

  NamingOptions options_;
  std::string default_realm_;
  std::vector<std::shared_ptr<const Rule>> rules_;  // null stands for DEFAULT
};

}  // namespace quorate::zookeeper

#endif  // QUORATE_COORD_ZOOKEEPER_KERBEROS_NAMES_H_
