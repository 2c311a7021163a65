#include "coord/consensus/life_cycle/bootstrap.h"

#include "absl/strings/str_cat.h"

namespace quorate::consensus {

void EnterEnsemble(CoreState& state, EnsembleId ensemble) {
  state.mutable_hard_state().ensemble = ensemble;
  state.SaveHardState();
  state.StepDown();
}

Refusal WasRemovedRefusal(const Configuration& configuration, MemberId id) {
  return {Rule::kOrderlyExit,
          absl::StrCat("member ", ToString(id), " was removed by version ",
                       configuration.version(), " of the configuration"),
          {},
          {}};
}

Refusal OtherIncarnation(const Member& known) {
  return {Rule::kIncarnation,
          absl::StrCat("member ", ToString(known.id),
                       " was admitted with data directory ",
                       ToString(known.incarnation),
                       "; a wiped or copied directory is a different member "
                       "and needs its own id"),
          {},
          {}};
}

}  // namespace quorate::consensus
