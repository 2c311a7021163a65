#include "coord/consensus/conflict_handler.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"
#include "coord/consensus/guard.h"
#include "coord/consensus/leader/leader_view.h"
#include "coord/consensus/membership/relation.h"
#include "coord/consensus/membership/rule.h"
#include "coord/consensus/output.h"
#include "coord/consensus/roles.h"

namespace quorate::consensus {
namespace {

constexpr size_t kMaxClaims = 64;
// Two claims prove a quorum only within this many election timeouts.
constexpr int64_t kClaimElections = 10;

Standing StandingIn(const Message& message) {
  if (const auto* heartbeat = std::get_if<Heartbeat>(&message)) {
    return heartbeat->standing;
  }
  const auto* refused = std::get_if<Refused>(&message);
  return refused == nullptr ? Standing() : refused->standing;
}

}  // namespace

Standing StandingOf(const Core& core) {
  const Configuration& configuration = core.configuration();
  const auto* follower = std::get_if<Follower>(&core.role());
  // A follower that is catching up knows less than its leader.
  if (follower != nullptr &&
      follower->standing.version >= configuration.version()) {
    return follower->standing;
  }
  Standing standing;
  // A newcomer to a successor first replays the configurations of the parent.
  if (configuration.parent().IsNone() &&
      configuration.ensemble() == core.hard_state().ensemble) {
    standing.founders_hash = core.profile().founders_hash;
  }
  standing.version = configuration.version();
  standing.replaced = configuration.replaced();
  if (follower != nullptr) {
    standing.quorum_epoch = follower->standing.quorum_epoch;
    standing.quorum_ms = follower->standing.quorum_ms;
  } else if (const auto* leader = std::get_if<Leader>(&core.role());
             leader != nullptr && core.commit() >= leader->newleader) {
    standing.quorum_epoch = core.epoch();
    standing.quorum_ms = LeaderView(core, *leader).QuorumAnsweredMs();
  }
  return standing;
}

void ConflictHandler::OnOtherEnsemble(const Envelope& envelope) {
  RefuseEnsemble(envelope);
  if (!envelope.ensemble.IsNone()) JudgeEnsemble(envelope);
}

void ConflictHandler::RefuseEnsemble(const Envelope& envelope) {
  if (IsFinalWord(envelope.message)) {
    actions_.Count(Rule::kEnsembleId, envelope.from.id,
                   "the sender does not belong to this ensemble");
    // The reason is only logged.
    if (const auto* refused = std::get_if<Refused>(&envelope.message)) {
      actions_.Emit({EventKind::kRefusedByPeer, envelope.from.id,
                     Rule::kEnsembleId, 0, Zxid(), refused->refusal.reason});
    }
    return;
  }
  const std::string sender = ToString(envelope.from.id);
  const bool is_parent = envelope.ensemble == core_.configuration().parent() &&
                         !envelope.ensemble.IsNone();
  const std::string reason = absl::StrCat(
      "expected ensemble ", ToString(core_.hard_state().ensemble), ", found ",
      ToString(envelope.ensemble),
      is_parent
          ? absl::StrCat(", from which it was rescued: member ", sender,
                         " can never come back; stop it, and let it join "
                         "with an empty directory under a new id")
          : absl::StrCat("; correct the address list of member ", sender));
  actions_.Count(Rule::kEnsembleId, envelope.from.id, reason);
  actions_.SendTo(
      envelope.from.id, envelope.from_address,
      Refused{{Rule::kEnsembleId, reason, {}, {}}, Zxid(), StandingOf(core_)});
}

void ConflictHandler::JudgeEnsemble(const Envelope& envelope) {
  const Standing theirs = StandingIn(envelope.message);
  const Standing ours = StandingOf(core_);
  const Relation relation =
      RelationOf(envelope.ensemble, theirs, core_.hard_state().ensemble, ours);
  if (relation == Relation::kUnrelated) return;
  const std::string other = ToString(envelope.ensemble);
  Note(Conflict::kEnsemble,
       absl::StrCat("the related ensemble ", other, " has a member at ",
                    envelope.from_address));
  if (relation != Relation::kSuccessor && relation != Relation::kSenior) return;
  conflicts_.winner_address = envelope.from_address;
  if (core_.IsStopped() || !On(Guard::kGiveWay) ||
      !ProvesQuorum(envelope, theirs)) {
    return;
  }
  actions_.StopDurably(
      StopCause::kGaveWay,
      absl::StrCat(
          "this member gave way to ensemble ", other,
          relation == Relation::kSuccessor
              ? ", which has replaced its own by a rescue or a restore"
              : absl::StrCat(", which has the same founders and is at "
                             "configuration version ",
                             theirs.version, " against ", ours.version),
          "; its data is kept; the other one has a quorum, and a member at ",
          envelope.from_address));
}

bool ConflictHandler::ProvesQuorum(const Envelope& envelope,
                                   const Standing& standing) {
  if (!On(Guard::kOnlyQuorumStops)) return true;
  if (standing.quorum_epoch == 0) return false;
  std::erase_if(conflicts_.claims, [&](const auto& entry) {
    return core_.now_ms() - entry.second.heard_ms >
           kClaimElections * core_.options().election_ms;
  });
  if (conflicts_.claims.size() == kMaxClaims) conflicts_.claims.clear();
  const Conflicts::Claim claim = {envelope.ensemble,
                                  {standing.quorum_epoch, standing.quorum_ms},
                                  core_.now_ms()};
  Conflicts::Claim& first =
      conflicts_.claims.try_emplace(envelope.from_address, claim).first->second;
  if (first.ensemble != claim.ensemble) first = claim;
  return claim.heartbeat > first.heartbeat;
}

void ConflictHandler::AnswerWhileStopped(const Envelope& envelope) {
  const HardState& state = core_.hard_state();
  if (!core_.IsStoppedInConflict() || envelope.ensemble.IsNone()) return;
  if (envelope.ensemble != state.ensemble) {
    OnOtherEnsemble(envelope);
  } else if (!IsFinalWord(envelope.message)) {
    SendNotice(envelope,
               state.stop_cause == StopCause::kGaveWay ? Conflict::kEnsemble
                                                       : Conflict::kHistory,
               state.refusal);
  }
}

// Release 0.3.0 would stop on a refusal under rule 4, but only logs these.
void ConflictHandler::SendNotice(const Envelope& to, Conflict conflict,
                                 const std::string& reason) {
  const bool gave_way = conflict == Conflict::kEnsemble;
  const Rule rule = gave_way ? Rule::kUnanimousBootstrap : Rule::kBadStorage;
  actions_.SendTo(
      to.from.id, to.from_address,
      Refused{.refusal = {rule, reason, {}, {}},
              .acknowledged = Zxid(),
              .conflict = conflict,
              .winner_address = gave_way ? conflicts_.winner_address : ""});
}

void ConflictHandler::OnNotice(const Envelope& envelope,
                               const Refused& notice) {
  Note(notice.conflict,
       absl::StrCat("member ", ToString(envelope.from.id), " reports: ",
                    notice.refusal.reason.substr(0, kMaxRefusalBytes)));
  // The winner refuses the request, and its refusal carries its standing.
  if (!notice.winner_address.empty() && On(Guard::kReferToWinner)) {
    actions_.SendTo(MemberId(), notice.winner_address,
                    JoinRequest{core_.profile()});
  }
}

std::string ConflictHandler::DescribeHistories(const Envelope& envelope,
                                               Epoch epoch) const {
  return absl::StrCat(
      "member ", ToString(core_.key().id), " has committed ",
      ToString(core_.commit()), ", which leader ", ToString(envelope.from.id),
      " of epoch ", epoch,
      " lacks: the disk of a voter was reverted or lost writes; the data of "
      "both histories is kept");
}

void ConflictHandler::Distrust(const Envelope& envelope, Epoch epoch) {
  conflicts_.distrusted = {envelope.from, epoch, envelope.stamp};
  if (core_.leader() == envelope.from.id) actions_.StepDown();
  RefuseIfDistrusted(envelope, epoch);
}

bool ConflictHandler::RefuseIfDistrusted(const Envelope& envelope,
                                         Epoch epoch) {
  if (conflicts_.distrusted !=
      Conflicts::Leadership{envelope.from, epoch, envelope.stamp}) {
    return false;
  }
  const std::string reason = DescribeHistories(envelope, epoch);
  Note(Conflict::kHistory, reason);
  actions_.Count(Rule::kIncarnation, envelope.from.id, reason);
  SendNotice(envelope, Conflict::kHistory, reason);
  // A member with a leader of its own history has no reason to stop.
  if (core_.leader().IsNone() &&
      ProvesQuorum(envelope, StandingIn(envelope.message))) {
    actions_.StopDurably(StopCause::kOtherHistory, reason);
  }
  return true;
}

// The voter that elected both follows only one, so the other loses its quorum.
void ConflictHandler::OnSecondLeader(const Envelope& envelope) {
  const std::string reason = absl::StrCat(
      "members ", ToString(core_.leader()), " and ", ToString(envelope.from.id),
      " both lead epoch ", core_.epoch(),
      ": the disk of a voter was reverted or copied");
  Note(Conflict::kHistory, reason);
  actions_.Count(Rule::kIncarnation, envelope.from.id, reason);
}

void ConflictHandler::Note(Conflict conflict, std::string what) {
  conflicts_.sightings[conflict] = {std::move(what), core_.now_ms()};
}

}  // namespace quorate::consensus
