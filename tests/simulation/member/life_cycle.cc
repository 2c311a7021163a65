#include "tests/simulation/member/life_cycle.h"

#include <memory>
#include <string>

#include "absl/strings/str_cat.h"
#include "tests/simulation/common/hurried_operator.h"
#include "tests/simulation/common/life_cycle.h"
#include "tests/simulation/member/ensemble.h"
#include "tests/simulation/member/member_machines.h"

namespace quorate::simulation {
namespace {

// Gives `play` machines of its own, and reports what it finds wrong.
template <typename Play>
void PlayOnEnsemble(const EnsembleOptions& options, EnsembleWorld& world,
                    Play play) {
  // The stories wait for fixed times, which must exceed an election timeout.
  EnsembleOptions steady =
      DrawEnsembleOptions(options.seed, Heartbeats::kNeverSlow);
  steady.sabotage = options.sabotage;
  steady.clients.clear();
  // The stories count epochs, and their writes must not start new ones.
  steady.member.replica.core.last_counter = consensus::Options().last_counter;
  const auto ensemble = std::make_unique<Ensemble>(steady);
  MemberMachines machines(*ensemble);
  const std::string wrong = play(machines, ensemble->world().random);
  world.trace.Add(ensemble->world().trace.fingerprint());
  if (!wrong.empty()) world.Report("life_cycle", wrong);
}

}  // namespace

void PlayLifeCycle(const EnsembleOptions& options, EnsembleWorld& world) {
  ++world.statistics.outcomes[absl::StrCat(
      "story: ", LifeCycle<MemberMachines>::NameOf(options.seed))];
  PlayOnEnsemble(options, world, [&](auto& machines, auto& random) {
    return LifeCycle(machines, random).Play(options.seed);
  });
  PlayOnEnsemble(options, world, [](auto& machines, auto& random) {
    return HurriedOperator(machines, random).Play();
  });
}

}  // namespace quorate::simulation
