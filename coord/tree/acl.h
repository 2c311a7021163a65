// ACLs: who may do what with a znode. Semantics as in ZooKeeper.
//
// Schemes:
//   world   the one id "anyone"
//   auth    only in requests: stands for the requester's authenticated ids
//   digest  "user:BASE64(SHA1(user:password))"
//   ip      an IPv4 or IPv6 address, or "address/bits"
//   sasl    the name of a user who has authenticated with SASL; the user
//           "super" matches every such entry
//   x509    the subject of a client's certificate, such as "CN=kafka,O=Example"
//   role    "operator" or "broker": the role of a gRPC client's certificate
// A requester who has an identity of the scheme "super" may do everything.
//
// Passwords never come here. A request's ACLs hold digests already (clients
// compute them), and the transport hashes the password once, when a connection
// authenticates, so the tree compares strings and needs no cryptography.

#ifndef QUORATE_COORD_TREE_ACL_H_
#define QUORATE_COORD_TREE_ACL_H_

#include <compare>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "absl/types/span.h"
#include "coord/tree/wire.h"

namespace quorate::tree {

// Bits of AclEntry::permissions.
inline constexpr uint32_t kRead = 1;
inline constexpr uint32_t kWrite = 2;
inline constexpr uint32_t kCreate = 4;
inline constexpr uint32_t kDelete = 8;
inline constexpr uint32_t kAdmin = 16;
inline constexpr uint32_t kAllPermissions = 31;

// Bounds of one ACL; more is InvalidACL.
inline constexpr size_t kMaxAclEntries = 256;
inline constexpr size_t kMaxAclIdBytes = 1024;

// The inherited ACLs of one request may add this much to its txn: once, and for
// each create. The leader reserves that room before it checks the request.
inline constexpr size_t kInheritedBytesOnce = 16 << 10;
inline constexpr size_t kInheritedBytesEach = 384;

inline constexpr char kRoleScheme[] = "role";

struct Identity {
  std::string scheme;
  std::string id;

  auto operator<=>(const Identity&) const = default;
};

// What a requester has proved. Each write carries it, so that copies share it.
class Identities {
 public:
  Identities() = default;
  // NOLINTNEXTLINE(google-explicit-constructor): it is such a vector
  Identities(std::vector<Identity> all);

  // Costs a copy of all.
  void Add(Identity identity);

  const Identity* data() const { return all_ ? all_->data() : nullptr; }
  size_t size() const { return all_ ? all_->size() : 0; }
  const Identity* begin() const { return data(); }
  const Identity* end() const { return data() + size(); }
  bool operator==(const Identities& other) const;

 private:
  std::shared_ptr<const std::vector<Identity>> all_;  // nullptr: none
};

struct AclEntry {
  uint32_t permissions = 0;
  Identity identity;

  auto operator<=>(const AclEntry&) const = default;
};

using Acl = std::vector<AclEntry>;
using AclPtr = std::shared_ptr<const Acl>;

// world:anyone with all permissions, or with kRead alone.
Acl OpenAcl();
Acl ReadOnlyAcl();

// What a create or setACL at `path` by `requester` stores for `acl`: duplicates
// dropped, "auth" replaced. InvalidACL if it is empty, too big, names an
// unknown scheme or a malformed id, or says "auth" for a requester who has not
// authenticated.
absl::StatusOr<Acl> ResolveAcl(absl::string_view path, const Acl& acl,
                               absl::Span<const Identity> requester);

// What a znode gets that `creator` makes below `parent` without naming an ACL:
// the parent's, plus entries for the creator's logins if it could not use the
// znode otherwise. NoAuth if it could not read or write it, and has no login.
absl::StatusOr<Acl> InheritAcl(absl::string_view path, const Acl& parent,
                               absl::Span<const Identity> creator);

// True if `acl` grants `requester` one of `permissions`.
bool Permits(const Acl& acl, uint32_t permissions,
             absl::Span<const Identity> requester);

// For a reader without kAdmin: the digests are blanked.
Acl MaskDigests(const Acl& acl);

void WriteAcl(const Acl& acl, WireWriter& writer);
// Fails the reader on more than the bounds above.
Acl ReadAcl(WireReader& reader);

}  // namespace quorate::tree

#endif  // QUORATE_COORD_TREE_ACL_H_
