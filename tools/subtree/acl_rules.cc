#include "tools/subtree/acl_rules.h"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "coord/client/types.h"
#include "coord/tree/acl.h"
#include "coord/tree/ip_range.h"

namespace quorate::tools {
namespace {

int IpPrefixBits(const std::string& range) {
  const size_t slash = range.find('/');
  int bits = 0;
  if (slash != std::string::npos &&
      absl::SimpleAtoi(range.substr(slash + 1), &bits)) {
    return bits;
  }
  return absl::StrContains(range, ':') ? 128 : 32;
}

// Two ranges are either nested or disjoint.
bool IpRangeIncludes(const std::string& outer, const std::string& inner) {
  return IpPrefixBits(outer) <= IpPrefixBits(inner) &&
         tree::IpRangeContains(outer, inner.substr(0, inner.find('/')));
}

// Whether each address of `range` is in one of `ranges`.
bool IpRangesCover(std::vector<std::string> ranges, const std::string& range) {
  std::ranges::sort(ranges, {}, IpPrefixBits);
  std::vector<std::string> parts;
  double uncovered = 1;  // exact near 0, because the widest parts come first
  for (const std::string& part : ranges) {
    if (IpRangeIncludes(part, range)) return true;
    const auto has_it = [&](const std::string& wider) {
      return IpRangeIncludes(wider, part);
    };
    if (!IpRangeIncludes(range, part) || std::ranges::any_of(parts, has_it))
      continue;
    parts.push_back(part);
    uncovered -= std::ldexp(1.0, IpPrefixBits(range) - IpPrefixBits(part));
  }
  return uncovered == 0;
}

// Whether the members admit the identity of `user` by `entry`.
bool EntryAdmits(const client::AclEntry& entry, const client::AclEntry& user) {
  const tree::Identity identity = {user.scheme, user.id};
  return tree::Permits({{tree::kRead, {entry.scheme, entry.id}}}, tree::kRead,
                       {&identity, 1});
}

// Returns the permissions of `user` that `acl` does not give to every client
// that `user` matches.
uint32_t PermissionsBeyond(const client::AclEntry& user,
                           const client::Acl& acl) {
  uint32_t beyond = 0;
  for (uint32_t bit = 1; bit <= client::kAdmin; bit <<= 1) {
    if ((user.permissions & bit) == 0) continue;
    bool is_given = acl.empty();  // The members take that for an open ACL.
    std::vector<std::string> ranges;
    for (const client::AclEntry& entry : acl) {
      if ((entry.permissions & bit) == 0) continue;
      if (entry.scheme == "ip" && user.scheme == "ip") {
        ranges.push_back(entry.id);
      } else if (EntryAdmits(entry, user)) {
        is_given = true;
      }
    }
    if (!is_given && !IpRangesCover(ranges, user.id)) beyond |= bit;
  }
  return beyond;
}

// A client has an address, a role and logins at once. Only two names of one
// scheme are known to mean different clients.
bool MayMatchOneClient(const client::AclEntry& a, const client::AclEntry& b) {
  if (a.scheme != b.scheme) return true;
  if (a.scheme == "ip")
    return IpRangeIncludes(a.id, b.id) || IpRangeIncludes(b.id, a.id);
  if (a.scheme == "digest")
    return a.id.substr(0, a.id.find(':')) == b.id.substr(0, b.id.find(':'));
  return EntryAdmits(a, b) || EntryAdmits(b, a);
}

}  // namespace

bool TakesAway(const AclChange& change) {
  return std::ranges::any_of(change.before, [&](const client::AclEntry& user) {
    return PermissionsBeyond(user, change.after) != 0;
  });
}

std::optional<client::AclEntry> FindKeptPermission(const AclChange& change,
                                                   const client::Acl& below) {
  for (client::AclEntry kept : below) {
    const uint32_t beyond = PermissionsBeyond(kept, change.after);
    if (beyond == 0) continue;
    uint32_t lost = 0;
    for (const client::AclEntry& user : change.before) {
      if (MayMatchOneClient(user, kept))
        lost |= PermissionsBeyond(user, change.after);
    }
    kept.permissions = beyond & lost;
    if (kept.permissions != 0) return kept;
  }
  return std::nullopt;
}

std::optional<client::AclEntry> FindGainedPermission(const AclChange& change,
                                                     const client::Acl& below) {
  if (std::ranges::is_permutation(below, change.before)) return std::nullopt;
  for (client::AclEntry gained : change.after) {
    gained.permissions = PermissionsBeyond(gained, below);
    if (gained.permissions != 0) return gained;
  }
  return std::nullopt;
}

bool HasHiddenDigests(const client::Acl& acl) {
  return std::ranges::any_of(acl, [](const client::AclEntry& entry) {
    return entry.scheme == "digest" && absl::EndsWith(entry.id, ":x");
  });
}

}  // namespace quorate::tools
