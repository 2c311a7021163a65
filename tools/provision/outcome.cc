#include "tools/provision/outcome.h"

#include <string>

#include "absl/strings/str_cat.h"
#include "coord/base/status_macros.h"
#include "coord/client/error_detail.h"
#include "tools/common/cancellation.h"
#include "tools/common/failure.h"

namespace quorate::tools {

absl::StatusOr<coord::v1::MembersResponse> AwaitOutcome(
    Ensemble& ensemble, uint64_t change_id, absl::Duration timeout,
    absl::FunctionRef<absl::Status(absl::Duration)> pause) {
  const absl::Time deadline = ensemble.Now() + timeout;
  while (true) {
    RETURN_IF_ERROR(CheckNotCancelled());
    // The member that answered last may be the one that the change removes.
    absl::StatusOr<coord::v1::MembersResponse> members = ensemble.Look();
    const absl::StatusOr<coord::v1::ChangeStateResponse> answer =
        members.ok() ? ensemble.StateOfChange(change_id) : members.status();
    const std::string state = answer.ok() ? answer->state() : "";
    if (state == "DONE") {
      if (members->configuration_version() >= answer->version()) return members;
      continue;
    }
    if (state == "REFUSED") return client::StatusOf(answer->refusal());
    if (state == "UNKNOWN") {
      return KindError(absl::StatusCode::kAborted, "TakenBack",
                       "the change was not made, because the leader changed "
                       "before it was committed; run the command again");
    }
    if (ensemble.Now() >= deadline) {
      return WithHint(TimeoutError(absl::StrCat(
                          "the change was accepted, but ",
                          answer.ok() ? "it is still " + state
                                      : "no leader has reported its outcome")),
                      "keep all members running until its state is DONE");
    }
    RETURN_IF_ERROR(pause(absl::Milliseconds(50)));
  }
}

}  // namespace quorate::tools
