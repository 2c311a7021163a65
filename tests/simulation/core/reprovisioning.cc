#include "tests/simulation/core/reprovisioning.h"

#include <algorithm>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "coord/consensus/core.h"
#include "tests/simulation/common/reprovisioning.h"
#include "tests/simulation/core/cluster.h"

namespace quorate::simulation {
namespace {

class Machines {
 public:
  Machines(Scene& scene, const std::vector<MemberSpec>& founders)
      : scene_(scene), cluster_(scene.cluster), founders_(founders) {}

  int size() const { return cluster_.size(); }
  int founders() const { return static_cast<int>(founders_.size()); }
  const consensus::Core* CoreOf(int index) const {
    return cluster_.IsUp(index) ? &cluster_.core(index) : nullptr;
  }

  bool Wipe(int index) {
    if (scene_.plan(index).foreign) return false;
    // With another list of founders, it would found an unrelated ensemble.
    if (scene_.plan(index).wrong_options) scene_.PutRight(index);
    cluster_.Wipe(index);
    if (index < founders()) {
      MemberSpec& spec = cluster_.member(index).spec();
      spec = founders_[index];
      if (scene_.random().Below(2) == 0) spec.seeds = scene_.DrawSeeds(index);
    }
    return cluster_.Start(index).ok();
  }

  void Separate(const std::vector<int>& some) { cluster_.Separate(some); }
  void HealNetwork() { cluster_.HealNetwork(); }
  void OrderFounding() { scene_.OrderFounding(); }
  void Count(const char* outcome) {
    ++cluster_.statistics().reprovisioned[outcome];
  }

  void RunFor(Micros time) {
    cluster_.RunFor(time);
    for (int i = 0; i < size(); ++i) scene_.RenewIfLost(i);
  }

 private:
  Scene& scene_;
  Cluster& cluster_;
  const std::vector<MemberSpec>& founders_;
};

}  // namespace

void RunReprovisioning(Scene& scene, const std::vector<MemberSpec>& founders) {
  scene.cluster.HealAll();
  Machines machines(scene, founders);
  const std::string wrong =
      Reprovisioning(machines, scene.random(), scene.ensemble()).Run();
  if (wrong.empty()) return;
  scene.cluster.Report("one serving ensemble",
                       absl::StrCat(wrong, "\n", scene.cluster.Describe()));
}

}  // namespace quorate::simulation
