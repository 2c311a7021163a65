#include "coord/consensus/membership/readiness.h"

#include <algorithm>
#include <array>

#include "absl/strings/str_cat.h"
#include "coord/consensus/guard.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/consensus/membership/ensemble_choice.h"
#include "coord/consensus/membership/lost_disk.h"

namespace quorate::consensus {
namespace {

// A vote is certain only once it is committed.
std::array<const Configuration*, 2> NewestAndCommitted(const Core& core) {
  return {&core.configuration(),
          core.configurations().At(core.commit()).configuration.get()};
}

bool IsListedLearner(const Core& core) {
  return IsInOwnList(core.options(), core.hard_state()) &&
         On(Guard::kListedVoterWaits) &&
         std::ranges::any_of(
             NewestAndCommitted(core), [&](const Configuration* members) {
               const Member* self = members->Find(core.key());
               return self != nullptr &&
                      !(members->IsJoint() ? self->outgoing_voter
                                           : self->voter);
             });
}

// Returns a voter that this member's list leaves out; none if it has them all.
MemberId UnlistedVoter(const Core& core) {
  for (const Member& member : core.configuration().members()) {
    if (member.voter &&
        std::ranges::count(core.options().manifest->founders, member.FirstId(),
                           &Manifest::Founder::id) == 0) {
      return member.id;
    }
  }
  return {};
}

}  // namespace

MemberId StandsInFor(const Core& core) {
  if (core.options().is_observer) return {};
  for (const Configuration* configuration : NewestAndCommitted(core)) {
    const Member* self = configuration->Find(core.key());
    if (self == nullptr || (self->voter && !configuration->IsJoint())) continue;
    const Member* lost = DisplacedVoter(*configuration, *self);
    if (lost != nullptr) return lost->id;
  }
  return {};
}

bool AwaitsVote(const Core& core) {
  return !core.options().is_observer &&
         (core.configuration().Find(core.key()) == nullptr ||
          !StandsInFor(core).IsNone() || IsListedLearner(core));
}

bool WithholdsRuok(const Core& core) {
  return AwaitsVote(core) &&
         !(core.others_lack_quorum() && core.leader().IsNone());
}

std::string HowToGetVote(const Core& core) {
  if (!AwaitsVote(core) || core.configuration().Find(core.key()) == nullptr)
    return "";
  if (const MemberId lost = StandsInFor(core); !lost.IsNone()) {
    return absl::StrCat("not voting yet in place of member ", ToString(lost),
                        "; the leader promotes it once the rules allow that");
  }
  const std::string id = ToString(core.key().id);
  std::string advice = "not voting yet, although its list names it; ";
  if (const MemberId old = UnlistedVoter(core); !old.IsNone()) {
    absl::StrAppend(&advice, "if it takes the place of member ", ToString(old),
                    ", run `quorate member replace ", ToString(old), " --by ",
                    id, "`; otherwise ");
  }
  return absl::StrCat(advice, "run `quorate member promote ", id,
                      " --retry-for 5m`");
}

}  // namespace quorate::consensus
