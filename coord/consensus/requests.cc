// The driver's requests, which only a leader can grant.

#include <cstdint>
#include <optional>
#include <utility>
#include <variant>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "coord/consensus/core.h"
#include "coord/consensus/leader/hand_over.h"
#include "coord/consensus/leader/leader_view.h"
#include "coord/consensus/leader/read_confirmer.h"
#include "coord/consensus/leader/reconfigurer.h"
#include "coord/consensus/membership/static_membership.h"

namespace quorate::consensus {

absl::string_view ChangeStateName(ChangeState state) {
  switch (state) {
    case ChangeState::kUnknown:
      return "UNKNOWN";
    case ChangeState::kPending:
      return "PENDING";
    case ChangeState::kJoint:
      return "JOINT";
    case ChangeState::kCommitted:
      return "COMMITTED";
    case ChangeState::kDone:
      return "DONE";
  }
  return "UNKNOWN";
}

absl::StatusOr<Zxid> Core::Propose(Bytes payload) {
  const absl::Status status = CanPropose(SizeOf(payload));
  if (!status.ok()) return status;
  const Zxid zxid = log_.last().Next();
  AppendToLog({zxid, RecordKind::kTxn, std::move(payload), nullptr});
  return zxid;
}

absl::Status Core::CanPropose(uint64_t bytes) const {
  if (const auto* leading = std::get_if<Leader>(&role_)) {
    return LeaderView(*this, *leading).CanPropose(bytes);
  }
  return absl::FailedPreconditionError(absl::StrCat(
      "member ", ToString(hard_state_.member), " is a ", RoleName(),
      "; the leader is ", leader().IsNone() ? "unknown" : ToString(leader())));
}

void Core::RequestRead(uint64_t token) {
  if (auto* leading = std::get_if<Leader>(&role_)) {
    ReadConfirmer(*this, *this, *leading).Add(MemberId(), token);
  } else if (leader().IsNone()) {
    FailReads({token});
  } else {
    std::get<Follower>(role_).new_reads.push_back(token);
  }
}

absl::Status Core::TransferLeadership(MemberId target) {
  if (auto* leading = std::get_if<Leader>(&role_)) {
    return HandOver(*this, *this, *leading).Request(target);
  }
  return absl::FailedPreconditionError(
      absl::StrCat("member ", ToString(hard_state_.member), " is a ",
                   RoleName(), ", not the leader"));
}

AdmissionDecision Core::PlanMembership(const MembershipChange& change) const {
  AdmissionDecision decision;
  decision.outcome = AdmissionDecision::Outcome::kRefused;
  if (IsUnsafe()) {
    decision.refusal = StaticMembershipRefusal();
    return decision;
  }
  if (const auto* leading = std::get_if<Leader>(&role_)) {
    return LeaderView(*this, *leading).PlanMembership(change);
  }
  decision.refusal = {
      Rule::kSettledLeader,
      absl::StrCat("member ", ToString(hard_state_.member), " is a ",
                   RoleName(), "; ask the leader, which is ",
                   leader().IsNone() ? "unknown" : ToString(leader())),
      {},
      options_.election_ms};
  return decision;
}

AdmissionDecision Core::ChangeMembership(const MembershipChange& change) {
  if (auto* leading = std::get_if<Leader>(&role_)) {
    return Reconfigurer(*this, *this, *leading).Change(change);
  }
  AdmissionDecision decision = PlanMembership(change);
  CountRefusedChange(decision.refusal.rule);
  return decision;
}

ChangeState Core::StateOfChange(uint64_t change_id) const {
  const std::optional<uint64_t> version =
      configuration().VersionOfChange(change_id);
  if (!version.has_value()) {
    const AdmissionDecision* decision = UnconfirmedDecision(change_id);
    return decision != nullptr &&
                   decision->outcome == AdmissionDecision::Outcome::kAccepted
               ? ChangeState::kPending
               : ChangeState::kUnknown;
  }
  const auto& entries = history_.entries();
  const ConfigurationHistory::Entry& newest = entries.back();
  if (newest.configuration->version() < *version) {  // joint, on its way
    return newest.zxid <= commit_ ? ChangeState::kJoint : ChangeState::kPending;
  }
  const ConfigurationHistory::Entry* before = nullptr;
  for (const ConfigurationHistory::Entry& entry : entries) {
    if (entry.configuration->version() == *version) {
      if (entry.zxid < commit_) return ChangeState::kDone;
      if (entry.zxid == commit_) return ChangeState::kCommitted;
      const bool joint = before != nullptr && before->configuration->IsJoint();
      return joint ? ChangeState::kJoint : ChangeState::kPending;
    }
    before = &entry;
  }
  return ChangeState::kDone;  // compacted away long ago
}

const AdmissionDecision* Core::UnconfirmedDecision(uint64_t change_id) const {
  const auto* leader = std::get_if<Leader>(&role_);
  if (leader == nullptr) return nullptr;
  return leader->unconfirmed.DecisionOn(change_id);
}

std::optional<AdmissionFacts> Core::Facts() const {
  const auto* leading = std::get_if<Leader>(&role_);
  if (leading == nullptr) return std::nullopt;
  return LeaderView(*this, *leading).Facts();
}

bool Core::IsLeadershipInDoubt() const {
  const auto* leading = std::get_if<Leader>(&role_);
  return leading != nullptr && leading->doubted_ms.has_value();
}

}  // namespace quorate::consensus
