#include "coord/consensus/leader/reconfigurer.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "coord/consensus/leader/read_confirmer.h"
#include "coord/consensus/membership/autopilot.h"
#include "coord/consensus/membership/configuration_history.h"
#include "coord/consensus/membership/lost_disk.h"
#include "coord/consensus/message.h"
#include "coord/consensus/output.h"

namespace quorate::consensus {

AdmissionDecision Reconfigurer::Change(const MembershipChange& change) {
  AdmissionDecision decision = core_.PlanMembership(change);
  CountIfRefused(decision);
  if (decision.outcome != AdmissionDecision::Outcome::kAccepted)
    return decision;
  UnconfirmedChange waiting = {
      change, decision, leader_.reads.round() + 1,
      core_.now_ms() + std::max(core_.options().election_ms,
                                core_.configuration().limits().contact_ms)};
  if (!MissingAnswers(waiting).has_value()) {
    AppendChange(change, decision);
    return decision;
  }
  leader_.unconfirmed.Wait(std::move(waiting));
  ReadConfirmer(core_, actions_, leader_).StartRound();
  return decision;
}

void Reconfigurer::CountIfRefused(const AdmissionDecision& decision) {
  if (decision.outcome == AdmissionDecision::Outcome::kRefused) {
    actions_.CountRefusedChange(decision.refusal.rule);
  }
}

std::optional<Refusal> Reconfigurer::MissingAnswers(
    const UnconfirmedChange& waiting) const {
  const auto& peers = leader_.peers;
  return CheckAnswers(waiting.change, View().Facts(), [&](MemberId id) {
    return id == core_.key().id || peers.at(id).read_round >= waiting.round;
  });
}

void Reconfigurer::ResolveWaitingChange() {
  const UnconfirmedChange* found = leader_.unconfirmed.waiting();
  if (found == nullptr) return;
  std::optional<Refusal> missing = MissingAnswers(*found);
  if (missing.has_value() && core_.now_ms() < found->until_ms) return;
  UnconfirmedChange waiting = *found;
  leader_.unconfirmed.StopWaiting();
  // The other rules must still agree.
  waiting.decision = core_.PlanMembership(waiting.change);
  if (missing.has_value()) {
    waiting.decision.outcome = AdmissionDecision::Outcome::kRefused;
    waiting.decision.refusal = *std::move(missing);
  }
  if (waiting.decision.outcome == AdmissionDecision::Outcome::kAccepted) {
    AppendChange(waiting.change, waiting.decision);
    return;
  }
  if (waiting.change.automatic) {
    ReportAutomaticWait(waiting.change, waiting.decision.refusal);
    return;
  }
  CountIfRefused(waiting.decision);
  leader_.unconfirmed.RememberRefused(std::move(waiting));
}

void Reconfigurer::AppendChange(const MembershipChange& change,
                                const AdmissionDecision& decision) {
  if (!change.promote.empty()) leader_.last_promotion_ms = core_.now_ms();
  if (change.automatic) {
    leader_.autopilot.OnAppended(change, core_.now_ms());
    for (MemberId id : change.promote) {
      actions_.Emit(
          {EventKind::kAutoPromote, id, Rule::kNone, change.change_id, Zxid()});
    }
    for (MemberId id : change.remove) {
      actions_.Emit(
          {EventKind::kAutoRemove, id, Rule::kNone, change.change_id, Zxid()});
    }
  }
  actions_.Emit({EventKind::kChangeAccepted, MemberId(), Rule::kNone,
                 decision.version, core_.log().last()});
  AppendConfiguration(decision.next);
}

void Reconfigurer::AppendConfiguration(Configuration next) {
  leader_.unconfirmed.StopWaiting();  // based on an older version
  actions_.AppendToLog(
      {core_.log().last().Next(), RecordKind::kConfiguration, nullptr,
       std::make_shared<const Configuration>(std::move(next))});
}

void Reconfigurer::TickAutopilot() {
  const Limits& limits = core_.configuration().limits();
  leader_.autopilot.Tick(core_.now_ms(), limits.contact_ms);
  const auto stands_in = [this](const Member& member) {
    return member.IsLearner() &&
           DisplacedVoter(core_.configuration(), member) != nullptr;
  };
  if (!limits.auto_promote && !limits.auto_remove_dead &&
      std::ranges::none_of(core_.configuration().members(), stands_in)) {
    return;
  }
  if (leader_.hand_over.IsActive() || View().IsLeaving() ||
      leader_.unconfirmed.waiting() != nullptr) {
    return;
  }
  const uint64_t change_id =
      leader_.autopilot.NextChangeId([this] { return actions_.DrawRandom(); });
  const std::optional<MembershipChange> change =
      ChooseAutomaticChange(View().Facts(), change_id);
  if (!change.has_value()) return;
  const AdmissionDecision plan = core_.PlanMembership(*change);
  if (plan.outcome == AdmissionDecision::Outcome::kAccepted) {
    Change(*change);
  } else if (plan.outcome == AdmissionDecision::Outcome::kRefused) {
    ReportAutomaticWait(*change, plan.refusal);
  }
}

void Reconfigurer::ReportAutomaticWait(const MembershipChange& change,
                                       const Refusal& why) {
  // A change in progress and a new leader are over in a moment.
  if (why.rule == Rule::kOneAtATime || why.rule == Rule::kSettledLeader ||
      !leader_.autopilot.ShouldReportWait(core_.now_ms(),
                                          core_.options().election_ms)) {
    return;
  }
  const MemberId member =
      change.remove.empty() ? change.promote.front() : change.remove.front();
  actions_.Emit(
      {EventKind::kAutoWaits, member, why.rule, 0, Zxid(), why.reason});
}

void Reconfigurer::UpgradeFormat() {
  const Configuration& present = core_.configuration();
  if (present.format() != 0 || present.IsJoint() || core_.IsUnsafe() ||
      core_.commit() < leader_.newleader ||
      core_.commit() <= core_.configurations().Newest().zxid ||
      leader_.unconfirmed.waiting() != nullptr ||
      !View().CanPropose(/*bytes=*/0).ok()) {
    return;
  }
  // Only founders, and members that still have the founding record, know it.
  uint64_t founders_hash = core_.profile().founders_hash;
  for (const auto& [id, peer] : leader_.peers) {
    if (!peer.profile.has_value() ||
        peer.profile->newest_format < kLifeCycleFormat ||
        core_.now_ms() - peer.answered_ms >
            peer.MaxSilenceMs(present.limits())) {
      return;
    }
    if (founders_hash == 0) founders_hash = peer.profile->founders_hash;
  }
  AppendConfiguration(present.Upgrade(founders_hash, [this](MemberId id) {
    return id == core_.key().id ? core_.profile().first_id
                                : leader_.peers.at(id).profile->first_id;
  }));
}

void Reconfigurer::OnCommit() {
  const ConfigurationHistory::Entry newest = core_.configurations().Newest();
  if (newest.zxid > core_.commit()) return;
  if (newest.configuration->IsJoint()) {
    AppendConfiguration(newest.configuration->LeaveJoint());
    return;
  }
  if (View().IsLeaving()) return;  // the next tick hands over (rule 18)
  if (newest.zxid == core_.log().last()) {
    // "Done" needs a commit of the new configuration's own (rule 18).
    actions_.AppendToLog(
        {core_.log().last().Next(), RecordKind::kBarrier, nullptr, nullptr});
  }
  if (newest.zxid < core_.commit()) NotifyRemoved();
}

// A removed member that misses this message gets it when it asks for votes.
void Reconfigurer::NotifyRemoved() {
  const Configuration& newest = core_.configuration();
  const auto& entries = core_.configurations().entries();
  if (leader_.told_version == newest.version() || entries.size() < 2) return;
  leader_.told_version = newest.version();
  const Configuration& before = *entries[entries.size() - 2].configuration;
  for (const Member& member : before.members()) {
    if (!newest.WasRemoved(member.id)) continue;
    actions_.SendTo(
        member.id, member.address,
        Refused{RefuseRemoved(newest, member.id, member.address), Zxid()});
  }
}

}  // namespace quorate::consensus
