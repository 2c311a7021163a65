#include "coord/consensus/state/requests.h"

#include "absl/strings/str_cat.h"
#include "coord/consensus/state/leader_view.h"
#include "coord/consensus/state/static_membership.h"

namespace quorate::consensus {

absl::Status CanPropose(const CoreState& state, uint64_t bytes) {
  if (const auto* leader = state.As<Leader>()) {
    return LeaderView(state, *leader).CanPropose(bytes);
  }
  return absl::FailedPreconditionError(absl::StrCat(
      "member ", ToString(state.key().id), " is a ", state.RoleName(),
      "; the leader is ",
      state.leader().IsNone() ? "unknown" : ToString(state.leader())));
}

AdmissionDecision PlanMembership(const CoreState& state,
                                 const MembershipChange& change) {
  AdmissionDecision decision;
  decision.outcome = AdmissionDecision::Outcome::kRefused;
  if (state.IsUnsafe()) {
    decision.refusal = StaticMembershipRefusal();
    return decision;
  }
  if (const auto* leader = state.As<Leader>()) {
    return LeaderView(state, *leader).PlanMembership(change);
  }
  decision.refusal = {
      Rule::kSettledLeader,
      absl::StrCat(
          "member ", ToString(state.key().id), " is a ", state.RoleName(),
          "; ask the leader, which is ",
          state.leader().IsNone() ? "unknown" : ToString(state.leader())),
      {},
      state.options().election_ms};
  return decision;
}

std::optional<AdmissionFacts> AdmissionFactsOf(const CoreState& state) {
  const auto* leader = state.As<Leader>();
  if (leader == nullptr) return std::nullopt;
  return LeaderView(state, *leader).Facts();
}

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

ChangeState StateOfChange(const CoreState& state, uint64_t change_id) {
  const std::optional<uint64_t> version =
      state.configuration().VersionOfChange(change_id);
  if (!version.has_value()) {
    const AdmissionDecision* decision = UnconfirmedDecision(state, change_id);
    return decision != nullptr &&
                   decision->outcome == AdmissionDecision::Outcome::kAccepted
               ? ChangeState::kPending
               : ChangeState::kUnknown;
  }
  const auto& entries = state.configurations().entries();
  const ConfigurationHistory::Entry& newest = entries.back();
  if (newest.configuration->version() < *version) {  // joint, on its way
    return newest.zxid <= state.commit() ? ChangeState::kJoint
                                         : ChangeState::kPending;
  }
  const ConfigurationHistory::Entry* before = nullptr;
  for (const ConfigurationHistory::Entry& entry : entries) {
    if (entry.configuration->version() == *version) {
      if (entry.zxid < state.commit()) return ChangeState::kDone;
      if (entry.zxid == state.commit()) return ChangeState::kCommitted;
      const bool joint = before != nullptr && before->configuration->IsJoint();
      return joint ? ChangeState::kJoint : ChangeState::kPending;
    }
    before = &entry;
  }
  return ChangeState::kDone;  // compacted away long ago
}

const AdmissionDecision* UnconfirmedDecision(const CoreState& state,
                                             uint64_t change_id) {
  const auto* leader = state.As<Leader>();
  if (leader == nullptr) return nullptr;
  return leader->unconfirmed.DecisionOn(change_id);
}

}  // namespace quorate::consensus
