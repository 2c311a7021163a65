#include "tests/simulation/core/life_cycle.h"

#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "coord/base/check.h"
#include "coord/base/lineage.h"
#include "coord/consensus/membership/rescue.h"
#include "tests/simulation/common/hurried_operator.h"
#include "tests/simulation/common/life_cycle.h"
#include "tests/simulation/core/cluster.h"

namespace quorate::simulation {
namespace {

class StoryMachines {
 public:
  explicit StoryMachines(Cluster& cluster) : cluster_(cluster) {}

  int Add(const Flags& flags) { return cluster_.Add(SpecOf(flags)); }
  void Start(int index) { QUORATE_CHECK(cluster_.Start(index).ok()); }
  void Crash(int index) { cluster_.Crash(index); }
  void Wipe(int index, const Flags& flags) {
    cluster_.Wipe(index);
    SetFlags(index, flags);
  }
  void SetFlags(int index, const Flags& flags) {
    cluster_.member(index).spec() = SpecOf(flags);
  }
  void TakeNewId(int index) {
    cluster_.Wipe(index);
    MemberId& id = cluster_.member(index).spec().id;
    id = SuccessorId(id, cluster_.random().Next());
    Start(index);
  }
  bool Rescue(int index) {
    Disk& disk = cluster_.member(index).disk();
    auto rescued = consensus::RescueMember(disk.Recover().value(),
                                           {cluster_.random().Next(), 1});
    if (!rescued.ok()) return false;
    disk.Rewrite(*std::move(rescued));
    return true;
  }
  // A core has no wall clock, so only its pace can differ.
  void SkewClock(int index) {
    cluster_.SetClockDrift(index, cluster_.random().Between(-50'000, 50'000));
  }

  Disk Save(int index) const { return cluster_.SaveDisk(index); }
  void Restore(int index, const Disk& image) {
    cluster_.CopyBack(index, image);
  }

  const consensus::Core* CoreOf(int index) const {
    return cluster_.IsUp(index) ? &cluster_.core(index) : nullptr;
  }
  void Write(int index) { cluster_.ProposeNext(index).IgnoreError(); }
  void Change(int index, const consensus::MembershipChange& change) {
    cluster_.Change(index, change).IgnoreError();
  }
  void OrderFounding(int index) { cluster_.member(index).OrderFounding(); }

  void Separate(const std::vector<int>& some) { cluster_.Separate(some); }
  void HealNetwork() { cluster_.network().HealCuts(); }
  void RunFor(Micros time) { cluster_.RunFor(time); }

 private:
  static MemberSpec SpecOf(const Flags& flags) {
    return {flags.id, flags.address, flags.manifest, flags.seeds};
  }

  Cluster& cluster_;
};

// Gives `play` machines of its own, and adds the result to `story`.
template <typename Play>
void PlayOnCluster(const SwarmOptions& options, Trace::Sink sink, Story& story,
                   Play play) {
  ClusterOptions steady = options.cluster;
  // The stories count epochs, and their writes must not start new ones.
  steady.core.last_counter = consensus::Options().last_counter;
  Cluster cluster(steady);
  cluster.SetTrace(std::move(sink));
  cluster.DropChecks();
  StoryMachines machines(cluster);
  story.wrong = play(machines, cluster.random());
  if (!story.wrong.empty())
    absl::StrAppend(&story.wrong, "\n", cluster.Describe());
  story.fingerprint ^= cluster.fingerprint();
}

}  // namespace

Story PlayLifeCycle(const SwarmOptions& options, Trace::Sink sink) {
  Story story;
  story.name = LifeCycle<StoryMachines>::NameOf(options.seed);
  PlayOnCluster(options, sink, story, [&](auto& machines, auto& random) {
    return LifeCycle(machines, random).Play(options.seed);
  });
  if (!story.wrong.empty()) return story;
  PlayOnCluster(options, std::move(sink), story,
                [](auto& machines, auto& random) {
                  return HurriedOperator(machines, random).Play();
                });
  if (!story.wrong.empty()) story.name = "hurried operator";
  return story;
}

}  // namespace quorate::simulation
