#include "coord/consensus/life_cycle/readiness.h"

#include <algorithm>
#include <array>

#include "absl/strings/str_cat.h"
#include "coord/consensus/guard.h"
#include "coord/consensus/life_cycle/ensemble_choice.h"
#include "coord/consensus/life_cycle/founder.h"
#include "coord/consensus/life_cycle/joiner.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/consensus/membership/displacement.h"

namespace quorate::consensus {
namespace {

// A vote is certain only once it is committed.
std::array<const Configuration*, 2> NewestAndCommitted(const CoreState& state) {
  return {&state.configuration(),
          state.configurations().At(state.commit()).configuration.get()};
}

bool IsListedLearner(const CoreState& state) {
  return IsInOwnList(state.options(), state.hard_state()) &&
         On(Guard::kListedVoterWaits) &&
         std::ranges::any_of(
             NewestAndCommitted(state), [&](const Configuration* members) {
               const Member* self = members->Find(state.key());
               return self != nullptr &&
                      !(members->IsJoint() ? self->outgoing_voter
                                           : self->voter);
             });
}

// Returns a voter that this member's list leaves out; none if it has them all.
MemberId UnlistedVoter(const CoreState& state) {
  for (const Member& member : state.configuration().members()) {
    if (member.voter &&
        std::ranges::count(state.options().manifest->founders, member.FirstId(),
                           &Manifest::Founder::id) == 0) {
      return member.id;
    }
  }
  return {};
}

}  // namespace

std::string WaitsFor(const CoreState& state) {
  if (const auto* founding = state.As<Founding>())
    return Founder::WaitsFor(state, *founding);
  if (const auto* joining = state.As<Joining>())
    return Joiner::WaitsFor(state, *joining);
  return "";
}

MemberId StandsInFor(const CoreState& state) {
  if (state.options().is_observer) return {};
  for (const Configuration* configuration : NewestAndCommitted(state)) {
    const Member* self = configuration->Find(state.key());
    if (self == nullptr || (self->voter && !configuration->IsJoint())) continue;
    const Member* lost = DisplacedVoter(*configuration, *self);
    if (lost != nullptr) return lost->id;
  }
  return {};
}

bool AwaitsVote(const CoreState& state) {
  return !state.options().is_observer &&
         (state.configuration().Find(state.key()) == nullptr ||
          !StandsInFor(state).IsNone() || IsListedLearner(state));
}

bool WithholdsRuok(const CoreState& state) {
  return AwaitsVote(state) &&
         !(state.life_cycle().others_lack_quorum && state.leader().IsNone());
}

std::string HowToGetVote(const CoreState& state) {
  if (!AwaitsVote(state) || state.configuration().Find(state.key()) == nullptr)
    return "";
  if (const MemberId lost = StandsInFor(state); !lost.IsNone()) {
    return absl::StrCat("not voting yet in place of member ", ToString(lost),
                        "; the leader promotes it once the rules allow that");
  }
  const std::string id = ToString(state.key().id);
  std::string advice = "not voting yet, although its list names it; ";
  if (const MemberId old = UnlistedVoter(state); !old.IsNone()) {
    absl::StrAppend(&advice, "if it takes the place of member ", ToString(old),
                    ", run `quorate member replace ", ToString(old), " --by ",
                    id, "`; otherwise ");
  }
  return absl::StrCat(advice, "run `quorate member promote ", id,
                      " --retry-for 5m`");
}

}  // namespace quorate::consensus
