// Whether the voters that the leader calls fit are a quorum. Pure.

#ifndef QUORATE_TOOLS_PROVISION_FIT_QUORUM_H_
#define QUORATE_TOOLS_PROVISION_FIT_QUORUM_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "proto/coord/v1/admin.pb.h"
#include "tools/provision/ensemble.h"

namespace quorate::tools {

// `members` must be the leader's report in all of these.

// Returns their addresses.
std::vector<std::string> FitVoters(const coord::v1::MembersResponse& members);

// Returns Timeout, with each voter's trouble, if no write can be stored.
absl::Status CheckFitQuorum(const coord::v1::MembersResponse& members);

// Refuses, under rule 15, if the quorum without member `id` needs a voter whose
// certificate has failed in `answers`. Such a voter votes only while its old
// connections last.
absl::Status CheckCertificatesAllowStop(
    const coord::v1::MembersResponse& members, uint64_t id,
    const Answers& answers);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_PROVISION_FIT_QUORUM_H_
