#include "coord/consensus/life_cycle/life_cycle.h"

#include <string>
#include <variant>

#include "absl/strings/str_cat.h"
#include "coord/consensus/life_cycle/addresses.h"
#include "coord/consensus/life_cycle/conflict_handler.h"
#include "coord/consensus/life_cycle/durable_stop.h"
#include "coord/consensus/life_cycle/ensemble_choice.h"
#include "coord/consensus/life_cycle/founder.h"
#include "coord/consensus/life_cycle/joiner.h"
#include "coord/consensus/life_cycle/lost_disk.h"
#include "coord/consensus/life_cycle/message_filter.h"
#include "coord/consensus/life_cycle/placement.h"
#include "coord/consensus/life_cycle/standing.h"
#include "coord/consensus/life_cycle/successor_check.h"
#include "coord/consensus/state/static_membership.h"

namespace quorate::consensus {

bool LifeCycle::Admits(const Envelope& envelope) {
  if (state_.IsStopped()) {
    ConflictHandler(state_).AnswerWhileStopped(envelope);
    return false;
  }
  // Whatever the message says, it shows that the sender's ensemble exists.
  if (!envelope.ensemble.IsNone() && state_.hard_state().ensemble.IsNone()) {
    if (IsInOwnList(state_.options(), state_.hard_state()))
      EnsembleChoice::Observe(state_, envelope);
    if (state_.As<Founding>() != nullptr) {
      Founder(state_).OnCall(envelope);
    } else if (auto* joining = state_.As<Joining>()) {
      Joiner(state_, *joining).OnCall(envelope);
    }
  }
  return MessageFilter(state_).Admits(envelope);
}

void LifeCycle::Handle(const Envelope& envelope) {
  const Message& message = envelope.message;
  if (const auto* confirm = std::get_if<FoundingConfirm>(&message)) {
    Founder(state_).OnConfirm(envelope, *confirm);
  } else if (const auto* founded = std::get_if<Founded>(&message)) {
    Founder(state_).OnFounded(envelope, *founded);
  } else if (const auto* veto = std::get_if<FoundingVeto>(&message)) {
    Founder(state_).OnVeto(envelope, *veto);
  } else if (const auto* reply = std::get_if<JoinReply>(&message)) {
    if (auto* joining = state_.As<Joining>())
      Joiner(state_, *joining).OnReply(envelope, *reply);
  } else if (const auto* refused = std::get_if<Refused>(&message)) {
    OnRefused(envelope, *refused);
  }
}

bool LifeCycle::AnswerJoinRequest(const Envelope& envelope) {
  const Incarnation incarnation = envelope.from.incarnation;
  if (state_.IsUnsafe()) {
    const Refusal refusal = UnsafeEnsembleRefusal();
    state_.outbox().Count(Rule::kEnsembleId, envelope.from.id, refusal.reason);
    state_.Reply(envelope, JoinReply{incarnation, false, "", refusal});
    return true;
  }
  if (!envelope.ensemble.IsNone() &&
      MessageFilter(state_).RefuseIfRemoved(envelope)) {
    return true;
  }
  const auto* follower = state_.As<Follower>();
  if (follower == nullptr) return false;
  state_.Reply(envelope,
               JoinReply{incarnation, false, follower->leader_address, {}});
  return true;
}

void LifeCycle::Tick(int64_t elapsed_ms) {
  Placement(state_).Tick();
  ConflictHandler(state_).Tick(elapsed_ms);
  SuccessorCheck(state_).Tick();
  if (state_.As<Founding>() != nullptr) {
    Founder(state_).Tick();
  } else if (auto* joining = state_.As<Joining>()) {
    Joiner(state_, *joining).Tick();
  }
}

bool LifeCycle::AllowsCampaign() const {
  return Placement(state_).AllowsCampaign() &&
         SuccessorCheck(state_).AllowsCampaign();
}

void LifeCycle::AskWhetherMember() {
  const std::string address = NextAddress(state_);
  if (address.empty()) return;
  state_.SendTo(MemberId(), address,
                JoinRequest{ProfileOf(state_), StandingOf(state_)});
}

std::optional<Refusal> LifeCycle::OrderFounding(bool skip_listening) {
  if (state_.As<Founding>() != nullptr)
    return Founder(state_).Order(skip_listening);
  if (state_.IsStopped()) return *state_.stop_reason();
  if (!state_.hard_state().ensemble.IsNone()) return std::nullopt;
  return Refusal{Rule::kNoSelfStart,
                 absl::StrCat("member ", ToString(state_.key().id),
                              " is joining an existing ensemble, and founds "
                              "none; see `quorate status`"),
                 {},
                 {}};
}

std::optional<Refusal> LifeCycle::Retire(EnsembleId ensemble) {
  const EnsembleId own = state_.hard_state().ensemble;
  if (ensemble.IsNone() || ensemble != own || state_.IsUnsafe()) {
    return Refusal{
        Rule::kEnsembleId,
        absl::StrCat("expected a member of the safe ensemble ",
                     ToString(ensemble), "; found one of ", ToString(own)),
        {},
        {}};
  }
  if (!state_.IsStopped()) {
    StopDurably(state_, StopCause::kGaveWay,
                "an operator has retired this member's ensemble; its data is "
                "kept");
  }
  return std::nullopt;
}

// What others refuse of us. Two refusals are final: we were removed, or our
// data directory is not the one that was admitted.
void LifeCycle::OnRefused(const Envelope& envelope, const Refused& refused) {
  const Refusal& refusal = refused.refusal;
  state_.outbox().Emit({EventKind::kRefusedByPeer, envelope.from.id,
                        refusal.rule, 0, Zxid(), refusal.reason});
  const EnsembleId own = state_.hard_state().ensemble;
  if (own.IsNone() || envelope.ensemble != own) return;
  if (refused.conflict != Conflict::kNone) {
    ConflictHandler(state_).OnNotice(envelope, refused);
  } else if (NeedsNewId(refusal)) {
    state_.Stop(refusal);
  } else if (refusal.rule == Rule::kOrderlyExit) {
    state_.mutable_hard_state().removed = true;
    state_.SaveHardState();
    state_.Stop(refusal);
  } else if (refusal.rule == Rule::kIncarnation &&
             !Holds(refused.acknowledged)) {
    // Only the leader that refused it knows what it had acknowledged: the next
    // one would count its votes and acks again.
    StopDurably(state_, StopCause::kLostWrites, refusal.reason);
  }
}

// Then the refusal meant another disk, which was here before; or it is late,
// and another leader has brought what was missing.
bool LifeCycle::Holds(Zxid acknowledged) const {
  return !acknowledged.IsNone() && (acknowledged <= state_.commit() ||
                                    state_.log().Contains(acknowledged));
}

}  // namespace quorate::consensus
