// Applying what is committed, and telling those who wait for it.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "coord/base/zxid.h"
#include "coord/consensus/log/record.h"
#include "coord/replica/error.h"
#include "coord/replica/replica_impl.h"
#include "coord/replica/sessions/password.h"
#include "coord/runtime/file_system.h"
#include "coord/tree/state_machine.h"
#include "coord/tree/txn/txn_codec.h"
#include "coord/tree/txn/work.h"

namespace quorate::replica {
namespace {

// What one output applies at most, so that a member that has much to catch up
// with goes on answering its peers.
constexpr size_t kApplyRecords = 20'000;
constexpr size_t kApplyBytes = 16 << 20;
// A znode that is created or deleted has two events.
constexpr size_t kApplyEventWork = 2 * tree::kStepWork;

}  // namespace

void Replica::Impl::ApplyCommitted() {
  if (snapshots_.IsInstalling()) return;
  size_t bytes = 0;
  event_work_ = 0;
  for (size_t i = 0; i < kApplyRecords && bytes < kApplyBytes; ++i) {
    if (event_work_ >= kApplyEventWork || !MayApplyNext()) break;
    const consensus::Record record = std::move(to_apply_.front());
    to_apply_.pop_front();
    bytes += record.SizeBytes();
    to_apply_bytes_ -= record.SizeBytes();
    const absl::Status status = ApplyRecord(record);
    if (!status.ok()) {
      return Stop(absl::DataLossError(absl::StrCat(
          "record ", consensus::ToString(record.zxid),
          " cannot be applied: ", status.message(),
          "; this member has diverged or its log is damaged: replace it",
          WhyDiverged())));
    }
    if (!stop_reason_.ok()) return;
  }
  for (const ConnectionId id : reads_.TakeReady(state_->applied()))
    queues_.Serve(id);
  snapshots_.TakeIfDue(*state_, now_ms_);
}

// For read-only mode, all that clients have seen must be in the log after a
// restart. A disk that is full or has lost its files may not catch up, and then
// no snapshot could be taken of a state that is ahead of it.
bool Replica::Impl::AppliesOnlyDurable() const {
  return options_.read_only_mode || disk_full_ || files_missing_;
}

bool Replica::Impl::HasRecordToApply() const {
  return !to_apply_.empty() &&
         (!AppliesOnlyDurable() || to_apply_.front().zxid <= core().durable());
}

bool Replica::Impl::MayApplyNext() {
  if (!HasRecordToApply()) return false;
  if (!policy_.IsTurnOver() && watch_dispatcher_.MakeRoom()) return true;
  // What waits takes memory. A member that is so far behind goes on: its acks
  // come late then, and the leader sends less.
  return to_apply_bytes_ > options_.core.max_uncommitted_bytes;
}

void Replica::Impl::ForgetCommitted() {
  to_apply_.clear();
  to_apply_bytes_ = 0;
}

absl::Status Replica::Impl::ApplyRecord(const consensus::Record& record) {
  // A record from before the start may have had a sync of its own.
  const bool is_replayed = record.zxid <= logged_at_start_;
  snapshots_.CountApplied(record.SizeBytes() +
                          (is_replayed ? storage::kSectorBytes : 0));
  if (record.kind == consensus::RecordKind::kTxn) {
    const absl::StatusOr<tree::Txn> txn = tree::DecodeTxn(
        record.payload != nullptr ? *record.payload : absl::string_view());
    if (!txn.ok()) return txn.status();
    const absl::Status status = ApplyTxn(record.zxid, *txn);
    if (!status.ok()) return status;
  } else {
    const absl::Status status = state_->Skip(record.zxid);
    if (!status.ok()) return status;
    if (proposer_.has_value()) proposer_->OnApplied(record.zxid, nullptr);
    if (record.CarriesConfiguration()) handshakes_.AnnounceVoters();
  }
  if (!DigestLog::IsMarked(record.zxid)) return absl::OkStatus();
  const auto divergence = digests_.Note(record.zxid, state_->digest());
  if (divergence.has_value()) Diverged(*divergence);
  return absl::OkStatus();
}

absl::Status Replica::Impl::ApplyTxn(consensus::Zxid zxid,
                                     const tree::Txn& txn) {
  queues_.AnswerBefore(zxid, txn);
  absl::StatusOr<tree::Applied> applied = state_->Apply(zxid, txn);
  if (!applied.ok()) return applied.status();
  ++counters_.txns;
  if (proposer_.has_value()) proposer_->OnApplied(zxid, &txn);
  for (const tree::TreeEvent& event : applied->events) {
    event_work_ += tree::PathWork(event.path);
  }
  watch_dispatcher_.Notify(applied->events);
  if (applied->has_lost_events) {
    event_work_ = kApplyEventWork;
    watch_dispatcher_.ForgetHistory(zxid);
    watch_dispatcher_.NotifyGaps(zxid);
  }
  ReplyToClient(zxid, txn, std::move(applied->result));
  return absl::OkStatus();
}

void Replica::Impl::ReplyToClient(consensus::Zxid zxid, const tree::Txn& txn,
                                  tree::TxnResult result) {
  if (const auto* create = std::get_if<tree::CreateSessionTxn>(&txn.body)) {
    handshakes_.OnSessionOpened(txn.session, HashOfStored(create->password));
  } else if (const auto* move = std::get_if<tree::MoveSessionTxn>(&txn.body)) {
    handshakes_.OnSessionMoved(txn.session, move->attachment);
  } else if (std::holds_alternative<tree::CloseSessionTxn>(txn.body)) {
    queues_.OnSessionClosed(zxid, txn, std::move(result));
  } else if (std::holds_alternative<tree::DrainSessionTxn>(txn.body)) {
    queues_.OnSessionClosing(txn.session);
  } else {
    queues_.OnWriteApplied(zxid, txn, std::move(result));
  }
}

void Replica::Impl::Diverged(const Divergence& divergence) {
  Stop(absl::DataLossError(absl::StrCat(
      "the state of this member at ", consensus::ToString(divergence.zxid),
      " has the digest ", absl::Hex(divergence.ours, absl::kZeroPad16),
      ", the leader's ", absl::Hex(divergence.theirs, absl::kZeroPad16),
      ": replace this member", WhyDiverged())));
}

std::string Replica::Impl::WhyDiverged() const {
  if (!core().IsUnsafe()) return "";
  return "; histories that diverge are what UNSAFE static membership leads to";
}

void Replica::Impl::BeginInstall(uint64_t batch,
                                 const consensus::SnapshotMeta& meta) {
  snapshots_.BeginInstall(batch, meta.zxid, now_ms_);
  ForgetCommitted();
  proposer_.reset();
  handshakes_.CloseFencedConnections();
  if (meta.size_bytes <= options_.max_snapshot_beside_state_bytes) return;
  // The snapshot replaces the log too, so nothing can go back to the old state.
  // New clients wait for the new one.
  queues_.CloseAll(Error(ErrorKind::kNotServing,
                         "the member is loading a snapshot; use another"));
  outbox_.output().jobs.emplace_back(
      FreeState{std::exchange(state_, std::make_unique<tree::StateMachine>())});
}

// Records wait in memory while a snapshot is loaded. Acks are held back only
// when they are many, as a quorum may need this member.
void Replica::Impl::BoundWaiting() {
  core_.HoldAcks(to_apply_bytes_ > std::max(options_.core.max_uncommitted_bytes,
                                            core().snapshot()->size_bytes /
                                                kSnapshotBytesPerLogByte));
}

void Replica::Impl::BeginRollBack() {
  ForgetCommitted();
  if (snapshots_.IsInstalling()) return;  // the snapshot is on its way already
  proposer_.reset();
  if (!snapshots_.BeginRollBack(now_ms_)) {
    TakeState(std::make_unique<tree::StateMachine>());
  }
}

void Replica::Impl::Written(uint64_t id) {
  if (!stop_reason_.ok()) return;
  if (files_missing_) {
    withheld_write_ = id;
    return;
  }
  const consensus::Zxid was_durable = core().durable();
  core_.Persisted(id);
  // Each sync pads the log to a whole sector.
  if (core().durable() != was_durable) {
    snapshots_.CountApplied(storage::kSectorBytes);
  }
  snapshots_.Written(id);
  ObserveCore();
}

void Replica::Impl::SetFilesMissing(bool missing) {
  files_missing_ = missing;
  if (withheld_write_ != 0) Written(std::exchange(withheld_write_, 0));
}

void Replica::Impl::SnapshotLoaded(
    absl::StatusOr<std::unique_ptr<tree::StateMachine>> state) {
  const std::optional<consensus::Zxid> expected = snapshots_.Loaded();
  if (!expected.has_value()) return;
  if (!state.ok()) return Stop(state.status());
  if ((*state)->applied() != *expected) {
    return Stop(absl::DataLossError(absl::StrCat(
        "the snapshot at ", consensus::ToString(*expected),
        " holds the state at ", consensus::ToString((*state)->applied()))));
  }
  snapshots_.FinishInstall();
  core_.HoldAcks(false);
  TakeState(*std::move(state));
}

void Replica::Impl::TakeState(std::unique_ptr<tree::StateMachine> state) {
  queues_.SettleReadsBeforeLoad(*state);
  state_ = std::move(state);
  snapshots_.ResetApplied();
  watch_dispatcher_.ForgetHistory(state_->applied());
  digests_.Clear();
  ObserveCore();
  handshakes_.AnnounceVoters();
  watch_dispatcher_.NotifyGaps(state_->applied());
  handshakes_.RecallSessions();
  queues_.SettleWritesAfterLoad();
}

}  // namespace quorate::replica
