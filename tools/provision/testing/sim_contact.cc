#include "tools/provision/testing/sim_contact.h"

#include "coord/base/status_macros.h"

namespace quorate::tools {

absl::Status SimContact::ReachLeader() {
  Sleep(absl::Milliseconds(random_.Between(1, 20)));
  return sim_.leader() != 0 ? absl::OkStatus()
                            : absl::UnavailableError("no leader answers");
}

absl::StatusOr<coord::v1::MembersResponse> SimContact::Look() {
  RETURN_IF_ERROR(ReachLeader());
  coord::v1::MembersResponse members = *sim_.Members();
  sim_.AddHistory(members);
  return members;
}

absl::StatusOr<coord::v1::ChangeMembershipResponse> SimContact::Change(
    const coord::v1::ChangeMembershipRequest& request) {
  RETURN_IF_ERROR(ReachLeader());
  coord::v1::ChangeMembershipResponse response = *sim_.Change(request);
  if (random_.Chance(100'000)) return absl::UnavailableError("answer lost");
  return response;
}

absl::StatusOr<coord::v1::ChangeStateResponse> SimContact::StateOfChange(
    uint64_t change_id) {
  RETURN_IF_ERROR(ReachLeader());
  const auto version = sim_.configuration().VersionOfChange(change_id);
  const uint64_t committed =
      sim_.configuration().version() - (sim_.is_committed() ? 0 : 1);
  coord::v1::ChangeStateResponse response;
  response.set_state("UNKNOWN");
  if (version) {
    response.set_version(*version);
    response.set_state(*version <= committed ? "DONE" : "PENDING");
  }
  return response;
}

Answers SimContact::AskAll(const std::vector<std::string>& addresses) {
  return sim_.Ask(addresses);
}

absl::Time SimContact::Now() const {
  return absl::FromUnixMillis(sim_.now_ms());
}

void SimContact::Sleep(absl::Duration duration) {
  sim_.Advance(absl::ToInt64Milliseconds(duration));
  observe_();
}

}  // namespace quorate::tools
