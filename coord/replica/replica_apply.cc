// Applying what is committed, and telling those who wait for it.

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <variant>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "coord/base/zxid.h"
#include "coord/consensus/log/record.h"
#include "coord/replica/replica_impl.h"
#include "coord/replica/writes/write_reply.h"
#include "coord/tree/acl.h"
#include "coord/tree/error.h"
#include "coord/tree/txn/txn_codec.h"

namespace quorate::replica {
namespace {

// What one output applies at most, so that a member that has much to catch up
// with goes on answering its peers.
constexpr size_t kApplyRecords = 20'000;
constexpr size_t kApplyBytes = 16 << 20;
// Once so many watchers were told of changes, the next output goes on: some
// milliseconds' work.
constexpr size_t kTellWatchers = 10'000;

}  // namespace

void Replica::Impl::ApplyCommitted() {
  if (install_.has_value()) return;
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
  MaybeTakeSnapshot();
}

bool Replica::Impl::MayApplyNext() {
  if (to_apply_.empty()) return false;
  while (fan_out_.IsFull() && watchers_told_ < kTellWatchers) TellSome();
  if (watchers_told_ < kTellWatchers) return true;
  // What waits takes memory. A member that is so far behind goes on: its acks
  // come late then, and the leader sends less.
  return to_apply_bytes_ > options_.core.max_uncommitted_bytes;
}

void Replica::Impl::ForgetCommitted() {
  to_apply_.clear();
  to_apply_bytes_ = 0;
}

absl::Status Replica::Impl::ApplyRecord(const consensus::Record& record) {
  applied_bytes_ += record.SizeBytes();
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
  TellWatchers(applied->events);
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

void Replica::Impl::TellWatchers(const tree::TreeEvents& events) {
  if (events.empty()) return;
  for (tree::WatchFiring& firing : watches_.Fire(events)) {
    if (firing.sessions.size() > FanOut::kAtOnce) {
      while (fan_out_.IsFull()) TellSome();
      fan_out_.Add(std::move(firing));
      continue;
    }
    for (const tree::SessionId session : firing.sessions) {
      TellRest(session);
      TellWatcher(session, firing);
    }
  }
  history_.Add(events);
}

void Replica::Impl::TellWatcher(tree::SessionId session,
                                const tree::WatchFiring& firing) {
  ++watchers_told_;
  const tree::TreeEvent& event = firing.event;
  const Connection* connection = connections_.FindServing(session);
  if (connection == nullptr) return;
  if (!firing.gap.has_value() &&
      !tree::Permits(*event.acl, tree::kRead, connection->identities)) {
    return;
  }
  WatchEvent told;
  told.type = event.type;
  told.path = event.path;
  told.zxid = event.zxid;
  told.gap = firing.gap.has_value();
  told.kind = firing.gap.value_or(told.kind);
  Append(connection->id, std::move(told));
}

void Replica::Impl::TellSome() {
  fan_out_.TakeSome(
      [this](tree::SessionId session, const tree::WatchFiring& firing) {
        TellWatcher(session, firing);
      });
}

void Replica::Impl::TellRest(tree::SessionId session) {
  fan_out_.TakeOf(session, [this](tree::SessionId watcher,
                                  const tree::WatchFiring& firing) {
    TellWatcher(watcher, firing);
  });
}

void Replica::Impl::TellAsker(consensus::Zxid zxid, const tree::Txn& txn,
                              tree::TxnResult result) {
  if (const auto* create = std::get_if<tree::CreateSessionTxn>(&txn.body)) {
    return OnSessionOpened(txn, create->password);
  }
  if (std::holds_alternative<tree::CloseSessionTxn>(txn.body)) {
    return OnSessionClosed(zxid, txn, std::move(result));
  }
  if (txn.request_id == 0) return;
  const ConnectionId asker = writes_.Take({txn.session, txn.request_id, ""});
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
      !AnswerNext(*connection, ReplyOf(zxid, std::move(result)), told_bytes_)) {
    return;
  }
  Pump(connection->id);
}

void Replica::Impl::OnSessionOpened(const tree::Txn& txn,
                                    const std::string& password) {
  opened_.Add(password, txn.session);
  const ConnectionId asker = writes_.Take({tree::SessionId(), 0, password});
  Connection* connection = connections_.Find(asker);
  if (connection == nullptr) return;
  ++counters_.writes;
  connection->session = txn.session;
  WelcomeOrClose(*connection);
}

void Replica::Impl::OnSessionClosed(consensus::Zxid zxid, const tree::Txn& txn,
                                    tree::TxnResult result) {
  writes_.Take({txn.session, txn.request_id, ""});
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
    Deliver(connection->id, std::move(reply));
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

}  // namespace quorate::replica
