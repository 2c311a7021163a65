#include "coord/consensus/life_cycle/message_filter.h"

#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"
#include "coord/consensus/guard.h"
#include "coord/consensus/life_cycle/bootstrap.h"
#include "coord/consensus/life_cycle/conflict_handler.h"
#include "coord/consensus/life_cycle/lost_disk.h"
#include "coord/consensus/life_cycle/placement.h"
#include "coord/consensus/life_cycle/standing.h"

namespace quorate::consensus {
namespace {

// Messages that a member without an ensemble may act on (rule 2).
bool IsForNewcomers(const Message& message) {
  return std::holds_alternative<FoundingConfirm>(message) ||
         std::holds_alternative<FoundingVeto>(message) ||
         std::holds_alternative<Founded>(message) ||
         std::holds_alternative<JoinReply>(message) ||
         std::holds_alternative<Refused>(message);
}

// Messages that a member without an ensemble may send.
bool IsFromNewcomers(const Message& message) {
  return std::holds_alternative<FoundingConfirm>(message) ||
         std::holds_alternative<FoundingVeto>(message) ||
         std::holds_alternative<JoinRequest>(message);
}

}  // namespace

bool MessageFilter::Admits(const Envelope& envelope) {
  const Message& message = envelope.message;
  const EnsembleId own = state_.hard_state().ensemble;
  const MemberId self = state_.key().id;
  // A founder must learn of an ensemble, whichever member it expects here.
  if (std::holds_alternative<FoundingConfirm>(message) &&
      envelope.ensemble.IsNone() && !own.IsNone() && envelope.to != self) {
    return true;
  }
  const bool is_foreign =
      !own.IsNone() && envelope.ensemble != own && On(Guard::kRule1EnsembleId);
  if (is_foreign && !(envelope.ensemble.IsNone() && IsFromNewcomers(message))) {
    ConflictHandler(state_).OnOtherEnsemble(envelope);
    return false;
  }
  if (!envelope.to.IsNone() && envelope.to != self) {
    RefuseWrongAddressee(envelope);
    return false;
  }
  if (own.IsNone()) {
    if (IsForNewcomers(message) || !On(Guard::kRule2NoSelfStart)) return true;
    state_.outbox().Count(Rule::kNoSelfStart, envelope.from.id,
                          "this member does not belong to an ensemble yet");
    return false;
  }
  if (is_foreign) return true;  // a newcomer
  return !Placement(state_).OnMessage(envelope) && AdmitsSender(envelope);
}

// The address of another member is used again.
void MessageFilter::RefuseWrongAddressee(const Envelope& envelope) {
  const HardState& stored = state_.hard_state();
  state_.outbox().Count(
      Rule::kNoResurrection, envelope.from.id,
      absl::StrCat("member ", ToString(envelope.from.id),
                   " expects this address, ", state_.options().address,
                   ", to belong to member ", ToString(envelope.to),
                   "; it belongs to member ", ToString(stored.member),
                   IsForSameMachine(envelope, stored)
                       ? ": the machine has another disk now"
                       : ": correct the list of one of them"));
  // This disk may have returned after it was replaced, and know no member that
  // is still there.
  if (!stored.ensemble.IsNone() && state_.leader().IsNone() &&
      std::holds_alternative<Heartbeat>(envelope.message)) {
    state_.SendTo(MemberId(), envelope.from_address,
                  JoinRequest{ProfileOf(state_)});
  }
}

// A sender is judged by the committed configuration, as only that is for ever:
// an uncommitted one may name an incarnation that never comes to be.
bool MessageFilter::AdmitsSender(const Envelope& envelope) {
  const Message& message = envelope.message;
  const MemberKey& from = envelope.from;
  // A static list also excludes another process under this member's id.
  if (state_.IsUnsafe() && (from.id == state_.key().id ||
                            state_.configuration().Find(from.id) == nullptr)) {
    state_.outbox().Count(Rule::kOneTruth, from.id,
                          "the sender is not in this member's list");
    return false;
  }
  if (std::holds_alternative<JoinRequest>(message)) return true;
  const Member* known =
      state_.configurations().At(state_.commit()).configuration->Find(from.id);
  if (known != nullptr && known->incarnation != from.incarnation &&
      On(Guard::kRule4Incarnation)) {
    if (!IsFinalWord(message)) Refuse(envelope, OtherIncarnation(*known));
    return false;
  }
  if (!IsRemovedForGood(from.id) || !On(Guard::kRule18OrderlyExit)) return true;
  // A removed leader still hands over. Otherwise nothing that a removed member
  // says counts: it may have been started from an old image.
  const bool asks = std::holds_alternative<PreVote>(message) ||
                    std::holds_alternative<Vote>(message);
  if (!asks && (from.id == state_.leader() || !On(Guard::kIgnoreRemoved)))
    return true;
  if (asks || std::holds_alternative<Heartbeat>(message))
    RefuseIfRemoved(envelope);
  return false;
}

bool MessageFilter::RefuseIfRemoved(const Envelope& envelope) {
  if (!IsRemovedForGood(envelope.from.id)) return false;
  Refuse(envelope, RefuseRemoved(state_.configuration(), envelope.from.id,
                                 envelope.from_address));
  return true;
}

// The configuration without it has committed a record of its own (rule 18), so
// its vote is never needed again.
bool MessageFilter::IsRemovedForGood(MemberId id) const {
  const ConfigurationHistory::Entry& committed =
      state_.configurations().At(state_.commit());
  return committed.configuration->WasRemoved(id) &&
         committed.zxid < state_.commit() &&
         !committed.configuration->IsJoint();
}

void MessageFilter::Refuse(const Envelope& envelope, Refusal refusal) {
  state_.outbox().Count(refusal.rule, envelope.from.id, refusal.reason);
  state_.Reply(envelope, Refused{std::move(refusal), Zxid()});
}

}  // namespace quorate::consensus
