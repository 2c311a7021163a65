// The part of `quorate health` that asks whether writes can be stored.

#ifndef QUORATE_TOOLS_HEALTH_WRITE_CHECK_H_
#define QUORATE_TOOLS_HEALTH_WRITE_CHECK_H_

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "coord/client/admin.h"
#include "proto/coord/v1/admin.pb.h"
#include "tools/common/console.h"

namespace quorate::tools {

// Returns an error, with advice, if `all` reports that the leader's disk or the
// tree is full. It warns of a tree that is nearly full.
absl::Status CheckReportedRoom(const coord::v1::MembersResponse& all,
                               const Console& console);

// Sends one write that changes nothing, because only that proves that the disks
// work. Returns an error, with advice, if no quorum stores it.
absl::Status CheckWriteIsStored(client::AdminClient& admin);

// For a caller that may not use znodes. It waits until a leader reports a
// quorum of fit voters, or returns Timeout. Returns that report if it shows
// room.
absl::StatusOr<coord::v1::MembersResponse> CheckLeaderReportsWrites(
    client::AdminClient& admin, absl::Duration timeout, const Console& console);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_HEALTH_WRITE_CHECK_H_
