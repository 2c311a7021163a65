#include "coord/consensus/election/election_timer.h"

#include <algorithm>
#include <cstdint>

#include "coord/consensus/state/leader_view.h"
#include "coord/consensus/state/output.h"
#include "coord/consensus/state/roles.h"

namespace quorate::consensus {
namespace {

// How often the wait for an election doubles: after any failure, and in all.
constexpr int kFreeDoublings = 2;
constexpr int kMostDoublings = 4;
// The candidate's sync and the voter's, each of which may wait for another one.
constexpr int64_t kSyncsPerElection = 4;
// A longer sync was a stall, and says nothing about the next one.
constexpr int64_t kLongestSyncMs = 5'000;

}  // namespace

void ElectionTimer::Tick() {
  ElectionTimeout& timeout = election_.timeout;
  const int64_t now_ms = state_.now_ms();
  int64_t silent_ms = 0;
  if (const auto* leader = state_.As<Leader>()) {
    silent_ms = LeaderView(state_, *leader).QuorumSilenceMs();
    for (const auto& [id, peer] : leader->peers) {
      const int64_t heard_ms = peer.last_heard_ms.value_or(leader->since_ms);
      if (std::min(silent_ms, now_ms - heard_ms) >= timeout.ms() &&
          state_.Effective().IsVoter(peer.key)) {
        timeout.Suspect(id, heard_ms);
      }
    }
  } else if (const auto* follower = state_.As<Follower>();
             follower != nullptr && !follower->leader.IsNone()) {
    silent_ms = now_ms - follower->heard_ms;
    if (silent_ms >= timeout.ms())
      timeout.Suspect(follower->leader, follower->heard_ms);
  }
  if (timeout.Tick(silent_ms, now_ms)) ReportTimeout(MemberId());
}

void ElectionTimer::Heard(MemberId sender) {
  if (sender == election_.gone_leader) election_.gone_leader = MemberId();
  if (election_.timeout.Heard(sender, state_.now_ms())) ReportTimeout(sender);
}

// An election takes two syncs, one after the other. This member knows only its
// own disk, so the wait also doubles after each failure. Split votes fail
// quickly, and must not make it long.
void ElectionTimer::AwaitElection() {
  const int64_t now_ms = state_.now_ms();
  const int64_t doubled_ms = state_.options().election_ms
                             << election_.fruitless;
  const int64_t wait_ms = std::max(election_.timeout.ms(), doubled_ms);
  const int64_t sync_ms =
      state_.fsync_ms() <= kLongestSyncMs ? state_.fsync_ms() : 0;
  election_.due_ms = now_ms + kSyncsPerElection * sync_ms +
                     state_.generator().Between(wait_ms, 2 * wait_ms - 1);
  const bool last_timed_out = now_ms - election_.last_ms >= doubled_ms / 2;
  if (election_.fruitless < (last_timed_out ? kMostDoublings : kFreeDoublings))
    ++election_.fruitless;
  election_.last_ms = now_ms;
}

void ElectionTimer::ReportTimeout(MemberId suspect) {
  state_.outbox().Emit({EventKind::kElectionTimeout, suspect, Rule::kNone,
                        static_cast<uint64_t>(election_.timeout.ms()), Zxid()});
}

}  // namespace quorate::consensus
