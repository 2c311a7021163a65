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
#include "coord/replica/reads/queries.h"
#include "coord/replica/replica_impl.h"
#include "coord/replica/sessions/password.h"
#include "coord/replica/writes/write_reply.h"
#include "coord/tree/acl.h"
#include "coord/tree/error.h"
#include "coord/tree/sessions.h"
#include "coord/tree/state_machine.h"
#include "coord/tree/txn/txn_codec.h"

namespace quorate::replica {
namespace {

// What one output applies at most, so that a member that has much to catch up
// with goes on answering its peers.
constexpr size_t kApplyRecords = 20'000;
constexpr size_t kApplyBytes = 16 << 20;

}  // namespace

void Replica::Impl::ApplyCommitted() {
  if (snapshots_.IsInstalling()) return;
  size_t bytes = 0;
  for (size_t i = 0; i < kApplyRecords && bytes < kApplyBytes; ++i) {
    if (!MayApplyNext()) break;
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
  for (const ConnectionId id : reads_.TakeReady(state_->applied())) Pump(id);
  snapshots_.TakeIfDue(*state_, now_ms_);
}

bool Replica::Impl::MayApplyNext() {
  if (to_apply_.empty()) return false;
  if (watch_dispatcher_.MakeRoom()) return true;
  // What waits takes memory. A member that is so far behind goes on: its acks
  // come late then, and the leader sends less.
  return to_apply_bytes_ > options_.core.max_uncommitted_bytes;
}

void Replica::Impl::ForgetCommitted() {
  to_apply_.clear();
  to_apply_bytes_ = 0;
}

absl::Status Replica::Impl::ApplyRecord(const consensus::Record& record) {
  snapshots_.CountApplied(record.SizeBytes());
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
    if (record.CarriesConfiguration()) TellVoters();
  }
  if (!DigestLog::IsMarked(record.zxid)) return absl::OkStatus();
  const auto divergence = digests_.Note(record.zxid, state_->digest());
  if (divergence.has_value()) Diverged(*divergence);
  return absl::OkStatus();
}

absl::Status Replica::Impl::ApplyTxn(consensus::Zxid zxid,
                                     const tree::Txn& txn) {
  AnswerBefore(zxid, txn);
  absl::StatusOr<tree::Applied> applied = state_->Apply(zxid, txn);
  if (!applied.ok()) return applied.status();
  ++counters_.txns;
  if (proposer_.has_value()) proposer_->OnApplied(zxid, &txn);
  watch_dispatcher_.Notify(applied->events);
  TellAsker(zxid, txn, std::move(applied->result));
  return absl::OkStatus();
}

// Every read in front of a write is answered from the state before it, which
// holds all that was committed when the read came, as the write was proposed
// later. That is not certain if a stray copy of the write may have been logged:
// long before it was submitted again, or without that.
void Replica::Impl::AnswerBefore(consensus::Zxid zxid, const tree::Txn& txn) {
  if (txn.session.IsNone() || txn.request_id == 0) return;
  Connection* connection = connections_.FindServing(txn.session);
  if (connection == nullptr) return;
  if (MayBeStray(*connection, zxid, txn.request_id)) {
    size_t end = 0;
    for (size_t i = 0; i < connection->taken_in; ++i) {
      const QueuedRequest& queued = connection->queue[i];
      const auto* write = std::get_if<WriteRequest>(&queued.request.body);
      if (write != nullptr && write->request_id == txn.request_id &&
          queued.answer == nullptr) {
        end = i;
      }
    }
    if (end == 0) return;  // nothing is in front of it
    RefuseReads(*connection, end, true);
  }
  Pump(connection->id, txn.request_id);
}

// The leader that gave the connection its session takes no writes of earlier
// connections, but the next one does not know them apart.
bool Replica::Impl::MayBeStray(const Connection& connection,
                               consensus::Zxid zxid, int64_t request_id) {
  return request_id <= connection.refused_through ||
         (request_id <= connection.resumed_through &&
          zxid.epoch() > connection.serve_at.epoch());
}

void Replica::Impl::TellAsker(consensus::Zxid zxid, const tree::Txn& txn,
                              tree::TxnResult result) {
  if (const auto* create = std::get_if<tree::CreateSessionTxn>(&txn.body)) {
    return OnSessionOpened(txn, HashOfStored(create->password));
  }
  if (std::holds_alternative<tree::CloseSessionTxn>(txn.body)) {
    return OnSessionClosed(zxid, txn, std::move(result));
  }
  if (const auto* move = std::get_if<tree::MoveSessionTxn>(&txn.body)) {
    return OnSessionMoved(txn.session, move->attachment);
  }
  if (txn.request_id == 0) return;
  const ConnectionId asker =
      forwarder_.writes().Take({txn.session, txn.request_id, ""});
  if (!asker.IsNone()) ++counters_.writes;
  if (txn.session.IsNone()) {
    Connection* call = connections_.Find(asker);
    if (call != nullptr) {
      AnswerCall(*call, ReplyOf(zxid, std::move(result)));
    }
    return;
  }
  // Also if it was submitted again since it was sent.
  Connection* connection = connections_.FindServing(txn.session);
  if (connection == nullptr) return;
  // Most often it is the next to be answered, and need not be looked up.
  if (IsNext(*connection, txn.request_id) &&
      !AnswerNext(*connection, ReplyOf(zxid, std::move(result)),
                  outbox_.client_bytes())) {
    return;
  }
  Pump(connection->id);
}

void Replica::Impl::OnSessionOpened(const tree::Txn& txn,
                                    const std::string& password_hash) {
  opened_.Add(password_hash, txn.session);
  const ConnectionId asker =
      forwarder_.writes().Take({tree::SessionId(), 0, password_hash});
  Connection* connection = connections_.Find(asker);
  if (connection == nullptr) return;
  ++counters_.writes;
  connection->session = txn.session;
  WelcomeOrClose(*connection);
}

void Replica::Impl::OnSessionClosed(consensus::Zxid zxid, const tree::Txn& txn,
                                    tree::TxnResult result) {
  forwarder_.writes().Take({txn.session, txn.request_id, ""});
  Connection* connection = connections_.FindServing(txn.session);
  if (connection == nullptr) return;
  const auto* asked =
      connection->taken_in == 0
          ? nullptr
          : std::get_if<WriteRequest>(&connection->queue.front().request.body);
  if (txn.request_id > 0 && asked != nullptr &&
      asked->request_id == txn.request_id) {
    ++counters_.writes;
    Reply reply = ReplyOf(zxid, std::move(result));
    reply.tag = connection->queue.front().request.tag;
    watch_dispatcher_.Send(connection->id, std::move(reply));
    return Close(*connection, absl::OkStatus());
  }
  Close(*connection, tree::Error(tree::ErrorCode::kSessionExpired, ""));
}

void Replica::Impl::Diverged(const Divergence& divergence) {
  Stop(absl::DataLossError(absl::StrCat(
      "the state of this member at ", consensus::ToString(divergence.zxid),
      " has the digest ", absl::Hex(divergence.ours, absl::kZeroPad16),
      ", the leader's ", absl::Hex(divergence.theirs, absl::kZeroPad16),
      ": replace this member", WhyDiverged())));
}

std::string Replica::Impl::WhyDiverged() const {
  if (!core_.IsUnsafe()) return "";
  return "; histories that diverge are what UNSAFE static membership leads to";
}

void Replica::Impl::BeginInstall(uint64_t batch,
                                 const consensus::SnapshotMeta& meta) {
  snapshots_.BeginInstall(batch, meta.zxid, now_ms_);
  ForgetCommitted();
  proposer_.reset();
  CloseFencedConnections();
}

// Once that is more than the snapshot that is being loaded, and than what a
// leader sends to a slow disk, it must send less. Not earlier, as a quorum may
// need this member's acks.
void Replica::Impl::BoundWaiting() {
  core_.HoldAcks(to_apply_bytes_ > std::max(options_.core.max_uncommitted_bytes,
                                            core_.snapshot()->size_bytes));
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
  core_.Persisted(id);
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
  SettleReadsBeforeLoad(*state);
  state_ = std::move(state);
  snapshots_.ResetApplied();
  watch_dispatcher_.ForgetHistory(state_->applied());
  digests_.Clear();
  RecallSessions();
  ObserveCore();
  TellVoters();
  watch_dispatcher_.NotifyGaps(state_->applied());
  SettleWritesAfterLoad();
  for (const ConnectionId id : connections_.All()) {
    Connection* connection = connections_.Find(id);
    if (connection == nullptr ||
        connection->state != Connection::State::kServing) {
      continue;
    }
    TakeInAll(*connection);
    Pump(id);
  }
}

// Where a session was opened by a txn that was never applied here, its client
// must be found by its password all the same.
void Replica::Impl::RecallSessions() {
  const tree::SessionTable::Map& sessions = state_->sessions().sessions();
  auto session = sessions.end();
  for (size_t i = std::min(sessions.size(), kRecentSessions); i > 0; --i) {
    --session;
  }
  for (; session != sessions.end(); ++session) {
    opened_.Add(HashOfStored(session->second->password), session->first);
  }
}

// A read in front of a write of its own connection that the new state contains
// must not see it. At the head of the queue it can still be answered from the
// old state, if that is new enough for it; else from neither.
void Replica::Impl::SettleReadsBeforeLoad(const tree::StateMachine& next) {
  for (const ConnectionId id : connections_.All()) {
    Connection* connection = connections_.Find(id);
    if (connection == nullptr || connection->is_call ||
        connection->state != Connection::State::kServing) {
      continue;
    }
    const tree::Session* then = next.sessions().Find(connection->session);
    if (then == nullptr) continue;  // it is closed below
    const auto contained_to = [&] {
      for (size_t i = connection->queue.size(); i > 0; --i) {
        const QueuedRequest& queued = connection->queue[i - 1];
        const auto* write = std::get_if<WriteRequest>(&queued.request.body);
        if (write != nullptr && queued.answer == nullptr &&
            write->request_id <= then->last_request_id) {
          return i - 1;
        }
      }
      return size_t{0};
    };
    RefuseReads(*connection, contained_to(), true);
    Pump(id);
    connection = connections_.Find(id);
    if (connection != nullptr) RefuseReads(*connection, contained_to(), false);
  }
}

void Replica::Impl::RefuseReads(Connection& connection, size_t end,
                                bool linearizable_only) {
  for (size_t i = 0; i < end; ++i) {
    QueuedRequest& queued = connection.queue[i];
    const auto* read = std::get_if<ReadRequest>(&queued.request.body);
    const bool waits = read != nullptr && IsLinearizable(*read) &&
                       !reads_.IsReady(queued.read_token);
    const bool shows = read != nullptr ||
                       std::holds_alternative<AddWatch>(queued.request.body);
    if (queued.answer != nullptr || !(linearizable_only ? waits : shows)) {
      continue;
    }
    Reply& reply = queued.Answer(Reply());
    reply.not_taken = true;
    // A kind with which clients ask again here. That ends: only another write
    // of theirs, or another snapshot, can overtake the read once more.
    reply.status = Error(ErrorKind::kNoLeader,
                         "the read was overtaken by a later write on the same "
                         "connection; retry it");
  }
}

// The txns of waiting writes may be among those that were never seen here. A
// session remembers its results, and its password; of other writes nothing
// tells what became of them.
void Replica::Impl::SettleWritesAfterLoad() {
  for (const ConnectionId id : connections_.All()) {
    Connection* connection = connections_.Find(id);
    if (connection != nullptr && !connection->is_call &&
        connection->state == Connection::State::kServing &&
        !state_->sessions().Has(connection->session)) {
      Close(*connection, tree::Error(tree::ErrorCode::kSessionExpired, ""));
    }
  }
  std::vector<tree::SessionId> opened;
  for (const auto& [id, session] : state_->sessions().sessions()) {
    const WriteKey key{tree::SessionId(), 0, HashOfStored(session->password)};
    if (forwarder_.writes().Find(key) != nullptr) opened.push_back(id);
  }
  for (const tree::SessionId id : opened) {
    tree::Txn txn;
    txn.session = id;
    OnSessionOpened(txn, HashOfStored(state_->sessions().Find(id)->password));
  }
  for (const WriteKey& key : forwarder_.writes().Keys()) {
    const PendingWrites::Write* write = forwarder_.writes().Find(key);
    if (!key.session.IsNone()) {
      const tree::Session* session = state_->sessions().Find(key.session);
      if (session == nullptr || key.request_id <= session->last_request_id) {
        forwarder_.writes().Take(key);
      }
    } else if (key.password.empty() && write->was_sent) {
      Connection* call = connections_.Find(forwarder_.writes().Take(key));
      if (call == nullptr) continue;
      Reply reply;
      reply.status = Error(ErrorKind::kUnknownOutcome,
                           "the member was brought up to date by a snapshot; "
                           "the write may or may not be applied");
      AnswerCall(*call, std::move(reply));
    }
  }
}

}  // namespace quorate::replica
