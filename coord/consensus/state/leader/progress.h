// Progress: the leader's view of one other member.
//
// It tells what the member has, what is on its way to it, and what rule 12 to
// 15 need to know about its health. Flow control is per member, so a slow one
// slows nobody else.

#ifndef QUORATE_COORD_CONSENSUS_STATE_LEADER_PROGRESS_H_
#define QUORATE_COORD_CONSENSUS_STATE_LEADER_PROGRESS_H_

#include <cstdint>
#include <optional>
#include <string>

#include "coord/base/ids.h"
#include "coord/base/zxid.h"
#include "coord/consensus/log/durable_state.h"
#include "coord/consensus/log/log_view.h"
#include "coord/consensus/membership/admission.h"
#include "coord/consensus/membership/limits.h"
#include "coord/consensus/state/leader/link_timer.h"
#include "coord/consensus/state/leader/old_log_transfer.h"
#include "coord/consensus/state/leader/record_losses.h"
#include "coord/consensus/state/leader/transfer_window.h"
#include "coord/consensus/state/message.h"

namespace quorate::consensus {

// A transfer that holds up others is abandoned if it does not advance for this
// long. The follower's disk is then full or stalled.
inline constexpr int64_t kStuckTransferMs = 20'000;

struct Progress {
  enum class State {
    kAsking,         // its history is unknown: HistoryRequest goes out
    kStreaming,      // records flow behind `sent`
    kSendingOldLog,  // the same, from the leader's disk
    kSnapshotDue,    // it needs a snapshot and waits for a free transfer
    kSnapshotting,   // chunks flow
    kShunned,        // it lost what it had acknowledged: not fed without that
  };

  Progress(const MemberKey& member, std::string peer_address, int64_t now_ms);

  MemberKey key;
  std::string address;
  State state = State::kAsking;
  // It has asked this leader to join, and that is not committed yet.
  bool awaits_admission = false;

  // Replication. Invariant: match <= received, and match never goes back.
  Zxid match;     // durable there and part of our log
  Zxid received;  // held there, durable or not, and part of our log
  Zxid sent;      // kStreaming: last record sent, or the common point
  std::optional<Zxid> commit_sent;  // nothing: it has yet to learn our history
  int64_t sent_ms = 0;              // when records were last sent
  int64_t asked_ms = 0;  // when HistoryRequest or a chunk was last sent
  uint64_t ask = 0;      // number of the newest HistoryRequest
  Zxid match_when_asked;

  OldLogTransfer old_log;  // kSendingOldLog

  // kSnapshotting.
  TransferWindow window;
  SnapshotMeta snapshot;  // kept until the member streams again
  // LogView::total_bytes() up to that snapshot, or up to the log's base if that
  // was later when the transfer began.
  uint64_t log_bytes_before = 0;
  bool was_stuck = false;  // its last transfer was abandoned

  // When the transfer of a snapshot or of the old log began, or last advanced.
  int64_t advanced_ms = 0;

  std::string shunned_for;  // kShunned: why

  std::optional<Profile> profile;  // from its newest HeartbeatAck

  // Newest read round that it has answered.
  uint64_t read_round = 0;

  // For leader/offers.h: the highest offer to it, the highest
  // HeartbeatAck::synced, and the newest read round that came with one.
  Zxid offered;
  Zxid synced;
  uint64_t synced_round = 0;

  // Health, on the leader's clock (see MemberFacts).
  std::optional<int64_t> last_heard_ms;
  int64_t heard_since_ms = 0;
  std::optional<int64_t> proven_since_ms;
  std::optional<int64_t> voter_since_ms;
  int64_t uptime_ms = 0;  // from its newest HeartbeatAck
  int64_t echo_ms = 0;    // the same, from the one that arrived last
  int64_t fsync_ms = 0;
  bool disk_hung = false;
  uint64_t max_tree_bytes = 0;
  int64_t answered_ms = 0;  // when the newest answered heartbeat was sent
  LinkTimer link;
  RecordLosses losses;

  // The longest silence that does not restart the clocks of rules 13 and 14.
  int64_t MaxSilenceMs(const Limits& limits) const {
    return limits.contact_ms + link.AllowedDelayMs();
  }
  // A message of the member arrived.
  void Heard(int64_t now_ms, const Limits& limits);

  // Whether records may be on their way to it.
  bool IsSentRecords() const {
    return state == State::kStreaming ||
           (state == State::kSendingOldLog && old_log.HasAnyInFlight());
  }

  // Whether its link loses the same records again and again.
  bool IsLinkStuck() const;

  // Whether `bytes` of records, or any from the disk, are in flight.
  bool HasBacklog(const LogView& log, uint64_t bytes) const;
  // Bytes sent and not acknowledged, as of `log`.
  uint64_t InflightBytes(const LogView& log) const;
  // Bytes sent and not known durable there; without end if `log` does not reach
  // back that far.
  uint64_t UnsyncedBytes(const LogView& log) const;

  MemberFacts Facts(const LogView& log) const;

  // Starts or stops the clock of rule 13.
  void ObserveFitness(const LogView& log, const Limits& limits, int64_t now_ms);
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_STATE_LEADER_PROGRESS_H_
