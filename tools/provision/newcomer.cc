#include "tools/provision/newcomer.h"

#include <string>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "coord/base/status_macros.h"
#include "coord/consensus/membership/rule.h"
#include "proto/coord/v1/admin.pb.h"
#include "tools/common/text.h"
#include "tools/provision/view.h"

namespace quorate::tools {

using consensus::Rule;

absl::Status CheckCanEverJoin(const coord::v1::StatusResponse& status,
                              absl::string_view address,
                              absl::string_view ensemble_id) {
  const std::string who = absl::StrCat("the member at ", address);
  if (status.unsafe()) {
    return RuleError(
        Rule::kEnsembleId,
        absl::StrCat(
            who,
            " runs without membership rules (--unsafe-static-membership); such "
            "a member can never join"));
  }
  if (!status.ensemble_id().empty() && status.ensemble_id() != ensemble_id) {
    return RuleError(
        Rule::kEnsembleId,
        absl::StrCat(who, " belongs to ensemble ",
                     FormatId(status.ensemble_id()), ", not to this ensemble, ",
                     FormatId(ensemble_id),
                     "; use a new member with an empty data directory"));
  }
  return absl::OkStatus();
}

std::string WhyNotJoining(const coord::v1::StatusResponse& status,
                          absl::string_view address) {
  const std::string who = absl::StrCat("the member at ", address);
  if (status.has_stopped()) {
    return absl::StrCat(who, " has stopped: ", status.stopped().message());
  }
  if (status.member_id() == 0 || status.incarnation() == 0) {
    return absl::StrCat(who, " has not reported its id yet");
  }
  if (status.role() == "founding") {
    return absl::StrCat(who,
                        " is founding its own ensemble; start it with an empty "
                        "data directory and --join");
  }
  return "";
}

absl::StatusOr<coord::v1::NewMember> NewMemberOf(
    const coord::v1::StatusResponse& status, const std::string& address,
    absl::string_view ensemble_id) {
  RETURN_IF_ERROR(CheckCanEverJoin(status, address, ensemble_id));
  // A member of this ensemble passes, because its change may be sent again.
  if (status.ensemble_id().empty()) {
    const std::string why_not = WhyNotJoining(status, address);
    if (!why_not.empty()) return absl::UnavailableError(why_not);
  }
  coord::v1::NewMember member;
  member.set_id(status.member_id());
  member.set_incarnation(status.incarnation());
  member.set_first_id(status.first_id());
  member.set_address(status.address().empty() ? address : status.address());
  return member;
}

}  // namespace quorate::tools
