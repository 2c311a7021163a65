// Sets one membership limit from a user's text.

#ifndef QUORATE_TOOLS_PROVISION_SET_LIMIT_H_
#define QUORATE_TOOLS_PROVISION_SET_LIMIT_H_

#include <string>

#include "absl/status/status.h"
#include "proto/coord/v1/admin.pb.h"

namespace quorate::tools {

// Usage: `text` is not NAME=VALUE, or there is no such limit or value. The
// leader checks the ranges.
absl::Status SetLimit(const std::string& text,
                      coord::v1::MembershipLimits& limits);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_PROVISION_SET_LIMIT_H_
