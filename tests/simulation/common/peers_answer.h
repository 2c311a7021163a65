// Answers a starting member's question, in the place of coordd's QuorumProbe.
// The answer comes at once, as if nothing changed while the member waits.

#ifndef QUORATE_TESTS_SIMULATION_COMMON_PEERS_ANSWER_H_
#define QUORATE_TESTS_SIMULATION_COMMON_PEERS_ANSWER_H_

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "coord/base/ids.h"
#include "coord/consensus/state/core_state.h"
#include "coord/start/plan/start_plan.h"

namespace quorate::simulation {

// `reachable` are the running members that the network lets it reach.
inline EnsembleId AnswerOfPeers(
    const std::vector<const consensus::CoreState*>& reachable,
    const std::set<std::string>& peers, const start::Question& question) {
  for (const consensus::CoreState* leader : reachable) {
    const EnsembleId ensemble = leader->hard_state().ensemble;
    const consensus::Configuration& members = leader->configuration();
    if (!leader->IsLeader() || !question.Accepts(ensemble, members.replaced()))
      continue;
    bool is_asked = false;  // A follower passes the question on.
    std::vector<MemberKey> following;
    for (const consensus::CoreState* core : reachable) {
      if (core->hard_state().ensemble != ensemble ||
          core->epoch() != leader->epoch() || core->leader().IsNone()) {
        continue;
      }
      is_asked |= peers.contains(core->options().address);
      following.push_back(core->key());
    }
    const auto follows = [&](MemberId id) {
      return std::ranges::count(following, members.Find(id)->Key()) > 0;
    };
    if (is_asked && members.HasQuorum(follows)) return ensemble;
  }
  return {};
}

}  // namespace quorate::simulation

#endif  // QUORATE_TESTS_SIMULATION_COMMON_PEERS_ANSWER_H_
