#include "coord/consensus/membership/autopilot.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <tuple>

#include "coord/base/ids.h"
#include "coord/consensus/guard.h"
#include "coord/consensus/membership/admission.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/consensus/membership/displacement.h"
#include "coord/consensus/membership/limits.h"

namespace quorate::consensus {
namespace {

// The learner that has been fit for the longest time, or else an unfit one;
// none: there is no learner. Those that can hold the tree go first. A learner
// at a lost voter's address is kept for that voter's replacement.
MemberId BestLearner(const AdmissionFacts& facts, bool replaces) {
  const auto rank = [&](const MemberFacts& member) {
    return std::tuple(!member.proven_since_ms.has_value(),
                      !CanHoldTree(member, facts),
                      member.proven_since_ms.value_or(0));
  };
  const MemberFacts* best = nullptr;
  for (const MemberFacts& member : facts.members) {
    const Member* known = facts.configuration->Find(member.key);
    if (known == nullptr || !known->IsLearner() || member.is_observer) continue;
    if (!replaces && DisplacedVoter(*facts.configuration, *known) != nullptr) {
      continue;
    }
    if (best == nullptr || rank(member) < rank(*best)) {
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

// Of the two members that one machine has been, keeps the one that answers.
std::optional<MembershipChange> HealLostDisk(const AdmissionFacts& facts) {
  const Configuration& configuration = *facts.configuration;
  std::optional<MembershipChange> waiting;
  for (const MemberFacts& learner : facts.members) {
    const Member* known = configuration.Find(learner.key);
    if (known == nullptr || !known->IsLearner()) continue;
    const Member* lost = DisplacedVoter(configuration, *known);
    if (lost == nullptr) continue;
    const MemberFacts& voter =
        *std::ranges::find(facts.members, lost->Key(), &MemberFacts::key);
    MembershipChange change;
    if (IsInContact(voter, configuration.limits(), facts.now_ms)) {
      if (!IsDead(learner, facts) || !On(Guard::kReturnedDisk)) continue;
      change.remove = {known->id};
      change.returned = lost->id;
      return change;
    }
    if (learner.is_observer || IsDead(learner, facts) ||
        !On(Guard::kReplaceLostDisk)) {
      continue;
    }
    change.promote = {known->id};
    change.remove = {lost->id};
    if (learner.proven_since_ms.has_value()) return change;
    waiting = change;
  }
  return waiting;
}

std::optional<MembershipChange> ChangeByLimits(const AdmissionFacts& facts) {
  const Limits& limits = facts.configuration->limits();
  const MemberId dead = limits.auto_remove_dead ? DeadVoter(facts) : MemberId();
  const MemberId learner = BestLearner(facts, /*replaces=*/!dead.IsNone());
  if (dead.IsNone() && (!limits.auto_promote || learner.IsNone())) {
    return std::nullopt;
  }
  MembershipChange change;
  if (!learner.IsNone()) change.promote = {learner};
  if (!dead.IsNone()) change.remove = {dead};
  return change;
}

}  // namespace

std::optional<MembershipChange> ChooseAutomaticChange(
    const AdmissionFacts& facts, uint64_t change_id) {
  std::optional<MembershipChange> refused;
  // A stand-in that is slow to qualify must not hold up a spare that is ready.
  for (std::optional<MembershipChange> change :
       {HealLostDisk(facts), ChangeByLimits(facts)}) {
    if (!change.has_value()) continue;
    change->change_id = change_id;
    change->expected_version = facts.configuration->version();
    change->automatic = true;
    if (DecideAdmission(*change, facts).outcome ==
        AdmissionDecision::Outcome::kAccepted) {
      return change;
    }
    if (!refused.has_value()) refused = change;
  }
  return refused;
}

}  // namespace quorate::consensus
