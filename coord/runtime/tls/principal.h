// Principal: whom a certificate names.
//
// The subject's common name decides: "member:2", "broker:1", "operator:alice"
// or "monitor:prometheus". Any other name is a client's. A host name cannot
// contain a colon, so a CA that also signs for web servers grants no role by
// accident.

#ifndef QUORATE_COORD_RUNTIME_TLS_PRINCIPAL_H_
#define QUORATE_COORD_RUNTIME_TLS_PRINCIPAL_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/strings/string_view.h"

namespace quorate {

// The servers, which have ids, come last.
enum class Role : uint8_t { kClient, kOperator, kMonitor, kBroker, kMember };

// "client", "operator", "monitor", "broker" or "member".
absl::string_view RoleName(Role role);

struct Principal {
  static Principal Named(absl::string_view common_name, std::string subject);

  // Such as "member:2" or "client:kafka", shortened and safe to print.
  std::string ToString() const;

  bool MayHaveId(uint64_t claimed) const;

  Role role = Role::kClient;
  uint64_t id = 0;  // of a member or broker
  std::string name;
  std::string subject;  // as OpenSSL prints it, such as "CN=kafka,O=Example"
  bool has_any_id = false;  // by a rule of RoleMap without an id
  // Such as "CN:kafka", "DNS:a.example", "IP:10.0.0.1" and "URI:spiffe://a/b".
  std::vector<std::string> names = {};
  std::vector<std::string> acl_ids = {};  // what it matches in x509 ACLs
};

}  // namespace quorate

#endif  // QUORATE_COORD_RUNTIME_TLS_PRINCIPAL_H_
