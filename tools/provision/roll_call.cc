#include "tools/provision/roll_call.h"

#include <algorithm>

#include "coord/base/status_macros.h"
#include "tools/provision/machine.h"

namespace quorate::tools {

absl::StatusOr<EnsembleView> RollCall::View() {
  constexpr absl::Duration kTimeToAnswer = absl::Seconds(1);
  // Elections in quick succession must not hold up the caller.
  const absl::Time deadline = ensemble_.Now() + 5 * kTimeToAnswer;
  for (;; ensemble_.Sleep(absl::Milliseconds(50))) {
    // Taken before the call, so that a slow answer makes no contact look newer.
    const absl::Time asked = ensemble_.Now();
    ASSIGN_OR_RETURN(const auto members, ensemble_.Look());
    if (!first_answer_) first_answer_ = ensemble_.Now();
    const absl::Duration elapsed = asked - *first_answer_;
    ASSIGN_OR_RETURN(EnsembleView view,
                     ViewOf(members, absl::ToInt64Milliseconds(
                                         elapsed - kLastMessagesInFlight)));
    // A new leader has not heard the healthy machines yet either.
    const absl::Duration leading =
        absl::Milliseconds(view.facts.now_ms - view.facts.leader_since_ms);
    if ((elapsed >= kTimeToAnswer &&
         (leading >= kTimeToAnswer || asked >= deadline)) ||
        std::ranges::all_of(view.machines, &Machine::heard)) {
      return view;
    }
  }
}

}  // namespace quorate::tools
