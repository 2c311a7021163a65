#include "tests/scenarios/player/timeline.h"

#include <algorithm>
#include <set>
#include <utility>

#include "coord/base/ids.h"
#include "coord/consensus/guard.h"
#include "coord/consensus/state/core_state.h"

namespace quorate::scenarios {
namespace {

using simulation::Cluster;
using simulation::SimMember;

MemberLook::Kind KindOf(const SimMember& member) {
  using enum MemberLook::Kind;
  if (!member.running()) return kDown;
  if (member.paused()) return kPaused;
  const consensus::CoreState& core = member.core();
  if (core.IsStopped()) return kStopped;
  if (core.IsLeader()) return kLeader;
  if (member.ensemble().IsNone()) return kJoining;
  if (!core.MayCampaign()) return kLearner;
  return core.leader().IsNone() ? kLeaderless : kFollower;
}

MemberLook LookOf(const Cluster& cluster, int index) {
  const SimMember& member = cluster.member(index);
  MemberLook look{.kind = KindOf(member), .has_full_disk = member.disk_full()};
  for (int i = 0; i < cluster.size(); ++i) {
    const SimMember& other = cluster.member(i);
    if (member.running() && other.spec().id == member.core().leader() &&
        (look.leader < 0 || other.ensemble() == member.ensemble())) {
      look.leader = i;
    }
    if (i != index && (cluster.network().IsCut(index, i) ||
                       cluster.network().IsCut(i, index))) {
      look.cut_from.push_back(i);
    }
  }
  return look;
}

QuorumLook QuorumOf(const Cluster& cluster, int leader) {
  const auto& configuration = cluster.core(leader).Effective();
  QuorumLook quorum;
  quorum.leader = leader;
  for (const MemberId id : configuration.voters())
    quorum.voters.push_back(id.value);
  if (On(consensus::Guard::kQuorumOfBothInCommit)) {
    for (const MemberId id : configuration.outgoing_voters())
      quorum.old_voters.push_back(id.value);
  }
  return quorum;
}

}  // namespace

void Timeline::Sample(const Cluster& cluster) {
  Frame frame;
  frame.at = end = cluster.now();
  std::set<uint64_t> working;
  for (int i = 0; i < cluster.size(); ++i) {
    frame.members.push_back(LookOf(cluster, i));
    const SimMember& member = cluster.member(i);
    if (!member.running() || member.core().IsStopped()) continue;
    if (member.core().IsLeader()) frame.quorums.push_back(QuorumOf(cluster, i));
    if (!member.paused() && !member.disk_full())
      working.insert(member.spec().id.value);
  }
  if (frame.quorums.empty() && !frames.empty())
    frame.quorums = frames.back().quorums;
  for (QuorumLook& quorum : frame.quorums) {
    quorum.working = std::ranges::count_if(
        quorum.voters, [&](uint64_t id) { return working.contains(id); });
  }
  if (frames.empty() || frames.back().members != frame.members ||
      frames.back().quorums != frame.quorums) {
    frames.push_back(std::move(frame));
  }
}

}  // namespace quorate::scenarios
