#include "tests/simulation/member/reprovisioning.h"

#include <algorithm>
#include <cstddef>
#include <string>
#include <vector>

#include "coord/base/ids.h"
#include "coord/consensus/core.h"
#include "tests/simulation/common/reprovisioning.h"

namespace quorate::simulation {
namespace {

class Machines {
 public:
  explicit Machines(Ensemble& ensemble) : ensemble_(ensemble) {}

  int size() const { return ensemble_.size(); }
  int founders() const { return ensemble_.options().founders; }
  const consensus::Core* CoreOf(int index) const {
    const WholeMember& member = ensemble_.member(index);
    return member.running() ? &member.replica().core() : nullptr;
  }

  bool Wipe(int index) {
    ensemble_.member(index).Wipe();
    ensemble_.Revive(index);
    return true;
  }

  void Separate(const std::vector<int>& some) { ensemble_.Separate(some); }
  void HealNetwork() { ensemble_.peers().HealCuts(); }
  void OrderFounding() { ensemble_.OrderFounding(); }
  void Count(const char* outcome) {
    ++ensemble_.world().statistics.outcomes[outcome];
  }
  void RunFor(Micros time) {
    EnsembleWorld& world = ensemble_.world();
    world.scheduler.RunUntil(world.now() + time);
  }

 private:
  Ensemble& ensemble_;
};

}  // namespace

void RunReprovisioning(Ensemble& ensemble) {
  const EnsembleId id = ensemble.configuration().ensemble();
  for (size_t client = 0; client < ensemble.clients().size(); ++client) {
    for (int member = 0; member < ensemble.size(); ++member) {
      ensemble.wire().Cut(static_cast<int>(client), member);
    }
  }
  // A joiner that still waits may be admitted by a second ensemble, too.
  for (int member = 0; member < ensemble.size(); ++member) {
    ensemble.member(member).ObserveOnly(id);
  }
  Machines machines(ensemble);
  EnsembleWorld& world = ensemble.world();
  const std::string wrong = Reprovisioning(machines, world.random, id).Run();
  if (!wrong.empty()) world.Report("one_serving_ensemble", wrong);
}

}  // namespace quorate::simulation
