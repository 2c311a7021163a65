#include "coord/consensus/follower/unsafe_following.h"

#include <algorithm>

#include "coord/consensus/state/leader_view.h"
#include "coord/consensus/state/log_writer.h"
#include "coord/consensus/state/static_membership.h"

namespace quorate::consensus {

// A leader sends to everybody in its own list, which may not be ours. It is
// followed as ZooKeeper's servers choose: by who else has accepted it, counted
// in our list; and not while another leader is heard.
bool MayFollowUnsafely(CoreState& state, MemberId sender, Epoch epoch) {
  if (state.leader() == sender) return true;
  if (HearsALeaderOtherThan(state, sender)) return false;
  // Two leaders of one epoch: the disk of one was wiped while it led.
  if (epoch == state.epoch() && !state.leader().IsNone()) return false;
  StaticMembership& membership = *state.static_membership();
  if (membership.IsSupported(sender, epoch)) return true;
  if (membership.ShouldAsk(state.now_ms(), state.options().heartbeat_ms)) {
    state.SendToVoters(PreVote{state.NextEpoch(), state.log().last()});
  }
  return false;
}

// The leader then finds no common record below the floor, and sends a snapshot.
HistoryReply HistoryAboveFloor(const CoreState& state, uint64_t ask) {
  const Zxid floor = TruncationFloor(state);
  HistoryReply reply{state.epoch(), ask, floor, state.log().last(), {}};
  for (EpochRun run : state.log().Runs()) {
    if (Zxid(run.epoch, run.last) <= floor) continue;
    if (run.epoch == floor.epoch()) {
      run.first = std::max(run.first, floor.counter() + 1);
    }
    reply.runs.push_back(run);
  }
  return reply;
}

}  // namespace quorate::consensus
