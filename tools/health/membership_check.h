// What `health` asks about the members, after a quorum has answered.

#ifndef QUORATE_TOOLS_HEALTH_MEMBERSHIP_CHECK_H_
#define QUORATE_TOOLS_HEALTH_MEMBERSHIP_CHECK_H_

#include <cstdint>
#include <map>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "coord/client/admin.h"
#include "proto/coord/v1/admin.pb.h"
#include "tools/common/console.h"
#include "tools/health/statuses.h"

namespace quorate::tools {

// The timeout for a `probe` below. An endpoint that is down must not hold up a
// check for long.
inline constexpr absl::Duration kCheckTimeout = absl::Milliseconds(500);

using StatusByAddress = std::map<std::string, StatusAnswer>;

// Fails if the endpoints belong to two ensembles. Otherwise it asks them and
// the members in `all` for their status, unless `all` is empty. It prints
// nothing.
absl::StatusOr<StatusByAddress> SurveyMembers(
    client::AdminClient& probe, const coord::v1::MembersResponse& all);

// Judges what SurveyMembers() has returned for `all`. Fails if a related
// ensemble runs. Also fails while a machine that has lost its disk does not
// vote yet, if one more loss would end the quorum. If a voter is down for
// another reason, that is only a warning, and so are two voters, a bad link or
// disk, and a doubtful address of the leader.
absl::Status CheckMembership(const coord::v1::MembersResponse& all,
                             const StatusByAddress& statuses,
                             const Console& console);

// Fails if the quorum without member `id` needs a voter whose certificate this
// client refuses. Such a voter votes only while its old connections last.
absl::Status CheckOthersAcceptConnections(client::AdminClient& probe,
                                          const coord::v1::MembersResponse& all,
                                          uint64_t id);

// Prints the next step if `update` lists a member at an address at which it
// does not answer.
void WarnOfNewAddress(client::AdminClient& probe,
                      const coord::v1::MembersResponse& all,
                      const coord::v1::AddressUpdate& update,
                      const Console& console);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_HEALTH_MEMBERSHIP_CHECK_H_
