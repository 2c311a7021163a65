#include "coord/consensus/membership/autopilot.h"

#include <cstdint>
#include <limits>
#include <optional>

#include "coord/base/ids.h"
#include "coord/consensus/membership/admission.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/consensus/membership/limits.h"
#include "coord/consensus/membership/lost_disk.h"

namespace quorate::consensus {
namespace {

// The learner that has been fit for the longest time, or else an unfit one;
// none: there is no learner. A learner at a lost voter's address is kept for
// that voter's replacement.
MemberId BestLearner(const AdmissionFacts& facts, bool replaces) {
  const auto fit_since_ms = [](const MemberFacts& member) {
    return member.proven_since_ms.value_or(std::numeric_limits<int64_t>::max());
  };
  const MemberFacts* best = nullptr;
  for (const MemberFacts& member : facts.members) {
    const Member* known = facts.configuration->Find(member.key);
    if (known == nullptr || !known->IsLearner()) continue;
    if (!replaces && DisplacedVoter(*facts.configuration, *known) != nullptr) {
      continue;
    }
    if (best == nullptr || fit_since_ms(member) < fit_since_ms(*best)) {
      best = &member;
    }
  }
  return best == nullptr ? MemberId() : best->key.id;
}

// The voter that has been dead for the longest time; none: there is none.
MemberId DeadVoter(const AdmissionFacts& facts) {
  const MemberFacts* worst = nullptr;
  for (const MemberFacts& member : facts.members) {
    const Member* known = facts.configuration->Find(member.key);
    if (known == nullptr || !known->voter || !IsDead(member, facts)) continue;
    // Not heard at all comes before any time.
    if (worst == nullptr || member.last_heard_ms < worst->last_heard_ms) {
      worst = &member;
    }
  }
  return worst == nullptr ? MemberId() : worst->key.id;
}

}  // namespace

std::optional<MembershipChange> ChooseAutomaticChange(
    const AdmissionFacts& facts, uint64_t change_id) {
  const Limits& limits = facts.configuration->limits();
  const MemberId dead = limits.auto_remove_dead ? DeadVoter(facts) : MemberId();
  const MemberId learner = BestLearner(facts, /*replaces=*/!dead.IsNone());
  if (dead.IsNone() && (!limits.auto_promote || learner.IsNone())) {
    return std::nullopt;
  }
  MembershipChange change;
  change.change_id = change_id;
  change.expected_version = facts.configuration->version();
  change.automatic = true;
  if (!learner.IsNone()) change.promote = {learner};
  if (!dead.IsNone()) change.remove = {dead};
  return change;
}

}  // namespace quorate::consensus
