#include "coord/consensus/leader/hand_over.h"

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "coord/consensus/guard.h"
#include "coord/consensus/leader/leader_view.h"
#include "coord/consensus/membership/admission.h"
#include "coord/consensus/message.h"
#include "coord/consensus/progress.h"

namespace quorate::consensus {

absl::Status HandOver::Request(MemberId target) {
  if (target.IsNone()) target = FurthestVoter();
  const Member* member = core_.configuration().Find(target);
  if (member == nullptr || !member->voter || target == core_.key().id) {
    return absl::InvalidArgumentError(
        absl::StrCat("no other voter ", ToString(target), " in ",
                     core_.configuration().Describe()));
  }
  Begin(target);
  return absl::OkStatus();
}

void HandOver::Begin(MemberId target) {
  leader_.hand_over.Begin(target, core_.now_ms() + core_.options().election_ms);
  actions_.Emit({EventKind::kTransfer, target, Rule::kNone, core_.epoch(),
                 core_.log().last()});
  Tick();
}

void HandOver::Tick() {
  const bool stalled = core_.IsDiskStalled();
  if (!leader_.hand_over.IsActive()) {
    const bool dispensable = stalled && OthersCanElect(core_.durable().Next());
    if (!dispensable && !LeaderView(core_, leader_).IsLeaving()) return;
    const MemberId heir = FurthestVoter();
    if (!heir.IsNone()) Begin(heir);
    return;
  }
  const auto peer = leader_.peers.find(leader_.hand_over.target());
  if (peer == leader_.peers.end() ||
      leader_.hand_over.HasExpired(core_.now_ms())) {
    leader_.hand_over.Cancel();  // It is gone or too slow.
    return;
  }
  if (peer->second.match != core_.log().last() &&
      On(Guard::kTransferCaughtUp)) {
    return;
  }
  // The heir would wait for this member's vote as long as for its disk.
  if (stalled && !OthersCanElect(core_.log().last())) return;
  actions_.SendTo(peer->first, peer->second.address,
                  TransferNow{core_.epoch()});
}

// Whether the voters in contact whose votes need not wait for a disk are a
// quorum without this one. Those are the ones that have `zxid`, and those that
// wait for a snapshot, which this leader may never be able to write. The latter
// are always a minority, so some member of the quorum has `zxid`.
bool HandOver::OthersCanElect(Zxid zxid) const {
  return core_.Effective().HasQuorum([&](MemberId id) {
    const auto found = leader_.peers.find(id);
    if (found == leader_.peers.end()) return false;
    const Progress& peer = found->second;
    const bool is_free =
        peer.match >= zxid || (peer.state == Progress::State::kSnapshotDue &&
                               peer.fsync_ms <= core_.options().disk_stall_ms);
    return is_free &&
           IsInContact(peer.Facts(core_.log()), core_.configuration().limits(),
                       core_.now_ms());
  });
}

MemberId HandOver::FurthestVoter() const {
  const Limits& limits = core_.configuration().limits();
  MemberId furthest;
  Zxid best;
  for (const auto& [id, peer] : leader_.peers) {
    const Member* member = core_.configuration().Find(id);
    if (member == nullptr || !member->voter) continue;
    if (!IsInContact(peer.Facts(core_.log()), limits, core_.now_ms())) continue;
    // Among equals, take the next id after this one. Leadership then goes round
    // if several members hand over because they are still loading.
    const bool is_next =
        peer.match == best && furthest < core_.key().id && core_.key().id < id;
    if (!furthest.IsNone() && peer.match <= best && !is_next) continue;
    furthest = id;
    best = peer.match;
  }
  return furthest;
}

}  // namespace quorate::consensus
