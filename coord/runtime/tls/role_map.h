// RoleMap: gives roles to certificates whose common name has none, by the rules
// of --tls-roles. docs/security.md describes them.

#ifndef QUORATE_COORD_RUNTIME_TLS_ROLE_MAP_H_
#define QUORATE_COORD_RUNTIME_TLS_ROLE_MAP_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "absl/types/span.h"
#include "coord/runtime/tls/principal.h"

namespace quorate {

class RoleMap {
 public:
  // Takes rules such as "member=DNS:*.q.example;operator=CN:alice". Returns
  // InvalidArgument, naming the rule, for one that is malformed, or that
  // could never give its role.
  static absl::StatusOr<RoleMap> Parse(absl::string_view text);

  // Returns `holder` with the role of the first rule that matches. The rule
  // "member=host" compares its names with `member_hosts`.
  Principal Apply(Principal holder,
                  absl::Span<const std::string> member_hosts) const;

 private:
  struct Rule {
    Role role = Role::kClient;
    std::optional<uint64_t> id;
    std::string pattern;  // "host", "any", or like an entry of Principal::names
  };

  // Returns what would always give `rule`'s certificates another role first, or
  // an empty string.
  std::string WhatOverrides(const Rule& rule) const;

  std::vector<Rule> rules_;
};

}  // namespace quorate

#endif  // QUORATE_COORD_RUNTIME_TLS_ROLE_MAP_H_
