// UnconfirmedChanges: the membership change that waits for the members'
// answers (CheckAnswers), and the last one that was refused after waiting.

#ifndef QUORATE_COORD_CONSENSUS_STATE_LEADER_UNCONFIRMED_CHANGES_H_
#define QUORATE_COORD_CONSENSUS_STATE_LEADER_UNCONFIRMED_CHANGES_H_

#include <cstdint>
#include <optional>
#include <utility>

#include "coord/consensus/membership/admission.h"
#include "coord/consensus/membership/configuration.h"

namespace quorate::consensus {

struct UnconfirmedChange {
  MembershipChange change;
  AdmissionDecision decision;
  uint64_t round = 0;    // of heartbeats, which the members must answer
  int64_t until_ms = 0;  // when it is refused instead
};

class UnconfirmedChanges {
 public:
  void Wait(UnconfirmedChange waiting) {
    // An operator may be repeating the refused change.
    if (!waiting.change.automatic) refused_.reset();
    waiting_ = std::move(waiting);
  }
  void StopWaiting() { waiting_.reset(); }
  void RememberRefused(UnconfirmedChange refused) {
    refused_ = std::move(refused);
  }

  // Each returns nullptr if there is no such change.
  const UnconfirmedChange* waiting() const {
    return waiting_.has_value() ? &*waiting_ : nullptr;
  }
  const AdmissionDecision* DecisionOn(uint64_t change_id) const {
    for (const auto* each : {&waiting_, &refused_}) {
      if (each->has_value() && (*each)->change.change_id == change_id) {
        return &(*each)->decision;
      }
    }
    return nullptr;
  }

 private:
  std::optional<UnconfirmedChange> waiting_;
  std::optional<UnconfirmedChange> refused_;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_STATE_LEADER_UNCONFIRMED_CHANGES_H_
