#include "tools/quorate/verbs/member/membership_check.h"

#include <cstddef>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "coord/base/status_macros.h"
#include "coord/client/admin.h"
#include "coord/consensus/membership/quorum.h"
#include "coord/consensus/membership/rule.h"
#include "proto/coord/v1/admin.pb.h"
#include "tools/quorate/verbs/member/refusal.h"
#include "tools/quorate/verbs/member/statuses.h"

namespace quorate::tools {
namespace {

// An endpoint that is down must not hold up a probe for long.
constexpr absl::Duration kCheckTimeout = absl::Milliseconds(500);

absl::Status CheckHealing(const coord::v1::MembersResponse& all) {
  const coord::v1::MemberInfo* stand_in = nullptr;
  size_t voters = 0;
  size_t in_contact = 0;
  for (const coord::v1::MemberInfo& member : all.members()) {
    const bool votes = all.joint() ? member.outgoing_voter() : member.voter();
    if (!votes && member.stands_in_for() != 0) stand_in = &member;
    if (!votes) continue;
    ++voters;
    if (member.has_last_heard_ms() &&
        member.last_heard_ms() <= all.limits().contact_ms()) {
      ++in_contact;
    }
  }
  if (stand_in == nullptr || !all.from_leader() ||
      in_contact > consensus::MajorityOf(voters)) {
    return absl::OkStatus();
  }
  return RefusedBy(
      consensus::Rule::kLiveQuorum,
      absl::StrCat("not healthy: member ", stand_in->id(),
                   " does not vote yet in place of member ",
                   stand_in->stands_in_for(),
                   ", and one more loss would end the quorum; wait for "
                   "auto_remove_dead, or run `quorate member replace ",
                   stand_in->stands_in_for(), "`"));
}

}  // namespace

absl::Status CheckMembership(Context& context) {
  ASSIGN_OR_RETURN(const auto probe, context.NewAdmin(kCheckTimeout));
  if (probe->endpoints().size() > 1) {
    RETURN_IF_ERROR(CheckOneEnsemble(AskEveryEndpoint(*probe)));
  }
  ASSIGN_OR_RETURN(client::AdminClient * admin, context.Admin());
  const absl::StatusOr<coord::v1::MembersResponse> all = admin->Members();
  // A client without a role may use `health`, but may not list the members.
  return all.ok() ? CheckHealing(*all) : absl::OkStatus();
}

}  // namespace quorate::tools
