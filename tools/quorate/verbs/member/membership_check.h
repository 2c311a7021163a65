// What `health` asks about the members, after a quorum has answered.

#ifndef QUORATE_TOOLS_QUORATE_VERBS_MEMBER_MEMBERSHIP_CHECK_H_
#define QUORATE_TOOLS_QUORATE_VERBS_MEMBER_MEMBERSHIP_CHECK_H_

#include "absl/status/status.h"
#include "proto/coord/v1/admin.pb.h"
#include "tools/common/console.h"
#include "tools/quorate/context.h"

namespace quorate::tools {

// Fails if the endpoints belong to two ensembles. Also fails while a machine
// that has lost its disk does not vote yet, if one more loss would end the
// quorum. If a voter is down for another reason, that is only a warning, and so
// is a bad link.
absl::Status CheckMembership(Context& context);

// Warns that the two voters cannot connect to each other.
void WarnOfCutLink(const coord::v1::CutLink& link, const Console& console);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_QUORATE_VERBS_MEMBER_MEMBERSHIP_CHECK_H_
