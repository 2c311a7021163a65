#include "tests/simulation/core/life_cycle.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "tests/simulation/common/hurried_operator.h"
#include "tests/simulation/common/life_cycle.h"
#include "tests/simulation/core/cluster.h"
#include "tests/simulation/core/core_machines.h"

namespace quorate::simulation {
namespace {

// Gives `play` machines of its own, and adds the result to `story`.
template <typename Play>
void PlayOnCluster(const SwarmOptions& options, Trace::Sink sink, Story& story,
                   Play play) {
  ClusterOptions steady = options.cluster;
  // The stories count epochs, and their writes must not start new ones.
  steady.core.last_counter = consensus::Options().last_counter;
  Cluster cluster(steady);
  cluster.SetTrace(std::move(sink));
  CoreMachines machines(cluster);
  story.wrong = play(machines, cluster.random());
  if (!story.wrong.empty())
    absl::StrAppend(&story.wrong, "\n", cluster.Describe());
  story.fingerprint ^= cluster.fingerprint();
}

}  // namespace

Story PlayLifeCycle(const SwarmOptions& options, Trace::Sink sink) {
  Story story;
  story.name = LifeCycle<CoreMachines>::NameOf(options.seed);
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
