#include "coord/consensus/leader/hand_over.h"

#include <algorithm>
#include <cstdint>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "coord/consensus/guard.h"
#include "coord/consensus/membership/admission.h"
#include "coord/consensus/state/disk_health.h"
#include "coord/consensus/state/leader/progress.h"
#include "coord/consensus/state/leader_view.h"
#include "coord/consensus/state/message.h"

namespace quorate::consensus {
namespace {

// A stalled leader hands over only to voters whose disks are this many times
// faster. Otherwise leadership would go round while all disks are slow.
constexpr int64_t kFasterDiskFactor = 8;

// The time that a write may need on the heir's disk, behind those that wait.
int64_t HeirWriteMs(const Progress& heir) {
  constexpr int64_t kSyncs = 6;
  constexpr int64_t kMaxSyncMs = 5'000;
  return kSyncs * std::clamp<int64_t>(heir.fsync_ms, 0, kMaxSyncMs);
}

// Whether the member's records have to come from the leader's disk.
bool WaitsForLeadersDisk(const Progress& peer) {
  return peer.state == Progress::State::kSendingOldLog ||
         peer.state == Progress::State::kSnapshotDue ||
         peer.state == Progress::State::kSnapshotting;
}

}  // namespace

absl::Status HandOver::Request(MemberId target) {
  if (target.IsNone()) target = FurthestVoter();
  if (target.IsNone()) {
    return absl::InvalidArgumentError(
        absl::StrCat("a transfer needs another voter that is up, but ",
                     state_.configuration().Describe(),
                     " has none; start or promote one first"));
  }
  const Member* member = state_.configuration().Find(target);
  if (member == nullptr || !member->voter || target == state_.key().id) {
    return absl::InvalidArgumentError(
        absl::StrCat("no other voter ", ToString(target), " in ",
                     state_.configuration().Describe()));
  }
  Begin(target);
  return absl::OkStatus();
}

void HandOver::Begin(MemberId target) {
  leader_.hand_over.Begin(target, state_.now_ms(),
                          state_.now_ms() + state_.options().election_ms +
                              HeirWriteMs(leader_.peers.at(target)));
  state_.outbox().Emit({EventKind::kTransfer, target, Rule::kNone,
                        state_.epoch(), state_.log().last()});
  Tick();
}

void HandOver::Tick() {
  const bool stalled = IsDiskStalled(state_);
  if (!leader_.hand_over.IsActive()) {
    const bool dispensable = stalled && OthersCanElect(state_.durable().Next());
    if (!dispensable && !LeaderView(state_, leader_).IsLeaving()) return;
    const MemberId heir = FurthestVoter();
    if (!heir.IsNone()) Begin(heir);
    return;
  }
  const auto peer = leader_.peers.find(leader_.hand_over.target());
  if (peer == leader_.peers.end() || HasFailed(peer->second)) {
    leader_.hand_over.Cancel();
    return;
  }
  if (peer->second.match != state_.log().last() &&
      On(Guard::kTransferCaughtUp)) {
    return;
  }
  // The heir would wait for this member's vote as long as for its disk.
  if (IsDiskHung(state_) && !OthersCanElect(state_.log().last())) return;
  if (!leader_.hand_over.IsOrdered()) {
    // A proposal would make the heir's log too short, so the pause lasts until
    // its vote is durable.
    leader_.hand_over.MarkOrdered(
        state_.now_ms() + state_.options().election_ms +
        std::max(state_.options().disk_stall_ms, HeirWriteMs(peer->second)));
  }
  state_.SendTo(peer->first, peer->second.address, TransferNow{state_.epoch()});
}

// The heir is too slow, its disk hangs, or it has fallen silent.
bool HandOver::HasFailed(const Progress& heir) const {
  const int64_t heard_ms =
      std::max(heir.last_heard_ms.value_or(0), leader_.hand_over.since_ms());
  return leader_.hand_over.HasExpired(state_.now_ms()) || heir.disk_hung ||
         state_.now_ms() - heard_ms >= state_.election_timeout_ms();
}

// Whether the voters in contact whose disks are much faster than this one's are
// a quorum without it. Each must have `zxid`, or wait for records that this
// leader may never be able to read. The latter are always a minority, so some
// member of the quorum has `zxid`.
bool HandOver::OthersCanElect(Zxid zxid) const {
  return state_.Effective().HasQuorum([&](MemberId id) {
    const auto found = leader_.peers.find(id);
    if (found == leader_.peers.end()) return false;
    const Progress& peer = found->second;
    const bool is_free = (peer.match >= zxid || WaitsForLeadersDisk(peer)) &&
                         peer.fsync_ms <= FsyncMs(state_) / kFasterDiskFactor;
    return is_free && IsUp(peer.Facts(state_.log()),
                           state_.configuration().limits(), state_.now_ms());
  });
}

MemberId HandOver::FurthestVoter() const {
  const Limits& limits = state_.configuration().limits();
  MemberId furthest;
  Zxid best;
  for (const auto& [id, peer] : leader_.peers) {
    const Member* member = state_.configuration().Find(id);
    if (member == nullptr || !member->voter) continue;
    if (!IsUp(peer.Facts(state_.log()), limits, state_.now_ms())) continue;
    // Among equals, take the next id after this one. Leadership then goes round
    // if several members hand over because they are still loading.
    const bool is_next = peer.match == best && furthest < state_.key().id &&
                         state_.key().id < id;
    if (!furthest.IsNone() && peer.match <= best && !is_next) continue;
    furthest = id;
    best = peer.match;
  }
  return furthest;
}

}  // namespace quorate::consensus
