// The ids of the ACL scheme "ip": an IPv4 or IPv6 address, optionally followed
// by "/" and the length of a prefix in bits.

#ifndef QUORATE_COORD_TREE_IP_RANGE_H_
#define QUORATE_COORD_TREE_IP_RANGE_H_

#include "absl/strings/string_view.h"

namespace quorate::tree {

bool IsIpRange(absl::string_view text);

// Returns false if either is malformed, or if their IP versions differ.
bool IpRangeContains(absl::string_view range, absl::string_view address);

}  // namespace quorate::tree

#endif  // QUORATE_COORD_TREE_IP_RANGE_H_
