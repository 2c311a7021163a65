// Whether who answers at an address could join an ensemble, by what it says of
// itself. The leader does not ask: it admits whom it is told of, and one that
// cannot join would stay a dead learner until its id is removed for ever.

#ifndef QUORATE_TOOLS_PROVISION_NEWCOMER_H_
#define QUORATE_TOOLS_PROVISION_NEWCOMER_H_

#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "proto/coord/v1/admin.pb.h"

namespace quorate::tools {

// Refused by rule 1: it never can, as it runs without membership rules, or
// belongs to another ensemble than `ensemble_id`.
absl::Status CheckCanEverJoin(const coord::v1::StatusResponse& status,
                              absl::string_view address,
                              absl::string_view ensemble_id);

// Why it cannot as it runs now, such as one that founds an ensemble; empty: it
// can.
std::string WhyNotJoining(const coord::v1::StatusResponse& status,
                          absl::string_view address);

// Returns the member as a change must name it. Fails like CheckCanEverJoin(),
// or with Unavailable if it cannot join as it runs now.
absl::StatusOr<coord::v1::NewMember> NewMemberOf(
    const coord::v1::StatusResponse& status, const std::string& address,
    absl::string_view ensemble_id);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_PROVISION_NEWCOMER_H_
