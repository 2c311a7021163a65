// Replica::Impl: ties the parts of the replica together.
//
//   replica_connections.cc   a connection and its session, from Hello to
//   Goodbye replica_requests.cc      requests: taking them in, answering them
//   in order replica_apply.cc         applying committed records and loaded
//   snapshots replica.cc               time, peers, outputs, stopping
//
// Watches, snapshots and the way of writes to the leader belong to
// WatchDispatcher, SnapshotManager and WriteForwarder.
//
// REPLICA.md tells how they work together.

#ifndef QUORATE_COORD_REPLICA_REPLICA_IMPL_H_
#define QUORATE_COORD_REPLICA_REPLICA_IMPL_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <limits>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "coord/base/ids.h"
#include "coord/base/seeded_random.h"
#include "coord/base/zxid.h"
#include "coord/consensus/core.h"
#include "coord/consensus/log/durable_state.h"
#include "coord/consensus/log/record.h"
#include "coord/consensus/membership/client_pin.h"
#include "coord/consensus/output.h"
#include "coord/replica/client_message.h"
#include "coord/replica/digest_log.h"
#include "coord/replica/lag_timer.h"
#include "coord/replica/options.h"
#include "coord/replica/outbox.h"
#include "coord/replica/output.h"
#include "coord/replica/peer_message.h"
#include "coord/replica/reads/read_batches.h"
#include "coord/replica/refused_changes.h"
#include "coord/replica/replica.h"
#include "coord/replica/sessions/connections.h"
#include "coord/replica/sessions/recent_sessions.h"
#include "coord/replica/snapshots/snapshot_manager.h"
#include "coord/replica/watches/watch_dispatcher.h"
#include "coord/replica/writes/pending_writes.h"
#include "coord/replica/writes/proposer.h"
#include "coord/replica/writes/write_forwarder.h"
#include "coord/tree/acl.h"
#include "coord/tree/event.h"
#include "coord/tree/session_id.h"
#include "coord/tree/state_machine.h"
#include "coord/tree/txn/txn.h"
#include "coord/tree/txn/txn_result.h"
#include "coord/tree/watches.h"

namespace quorate::replica {

class Replica::Impl {
 public:
  Impl(const Options& options, Recovered recovered, uint64_t seed);

  // replica.cc
  void Step(const consensus::Envelope& envelope);
  void Tick(int64_t elapsed_ms, int64_t wall_ms);
  // The core was given something: whether it leads may have changed.
  void ObserveCore();
  Output TakeOutput();
  bool HasMoreOutput() const {
    return watch_dispatcher_.HasUnsentEvents() ||
           (!to_apply_.empty() && !snapshots_.IsInstalling());
  }
  bool AppliesNext() const { return applies_next_; }
  // Ends everything (rule 21, and what else cannot be mended).
  void Stop(const absl::Status& why);
  Counters CountersNow() const;
  bool IsServing() const;
  absl::string_view Impairment() const;
  void OnPeer(PeerEnvelope envelope);
  void PeerReconnected(EnsembleId ensemble, MemberKey peer);
  absl::Status TakeSnapshot() { return snapshots_.Take(*state_); }
  void SnapshotFailed(const absl::Status& status) {
    snapshots_.Failed(status, now_ms_);
  }

  // replica_connections.cc
  void Connect(ConnectionId id, const Hello& hello);
  void Call(ConnectionId id, const consensus::ClientPin& pin,
            std::vector<tree::Identity> identities, ClientRequest request);
  void Disconnect(ConnectionId id);
  void LimitSessions(size_t max_sessions) { max_sessions_ = max_sessions; }

  // replica_requests.cc
  void Submit(ConnectionId id, ClientRequest request);

  // replica_apply.cc
  void Written(uint64_t id);
  void SetFilesMissing(bool missing);
  void SnapshotLoaded(
      absl::StatusOr<std::unique_ptr<tree::StateMachine>> state);

  consensus::Core& core() { return core_; }
  const consensus::Core& core() const { return core_; }
  const tree::StateMachine& state() const { return *state_; }
  const tree::Watches& watches() const { return watch_dispatcher_.watches(); }
  const Connections& connections() const { return connections_; }
  SnapshotManager& snapshots() { return snapshots_; }
  WriteForwarder& forwarder() { return forwarder_; }
  RefusedChanges& refused_changes() { return refused_changes_; }
  const RefusedChanges& refused_changes() const { return refused_changes_; }
  const absl::Status& stop_reason() const { return stop_reason_; }
  bool disk_full() const { return disk_full_; }
  void SetDiskFull(bool full);

 private:
  // --- replica.cc
  void LeaveLeadership();
  void MeasureLag(int64_t elapsed_ms);
  bool OthersCanBegin() const;
  void Absorb(consensus::Output output);
  void SaveExclusion(const consensus::Output& output);
  // Writes can be handed to the leader now: it is known, and this member has
  // applied its NEWLEADER, and so all that earlier leaders have left.
  bool CanSend() const;
  // The leader, perhaps this member, can be asked about sessions.
  bool CanAsk() const;
  // For how long no leader has heard this member, as far as it knows.
  int64_t LeaderlessMs() const;
  static constexpr size_t kRecentSessions = 50'000;
  static constexpr size_t kRefusedChanges = 64;
  void TellDigest();
  void SendReport();
  bool IsAdmissible(EnsembleId ensemble, MemberKey peer) const;

  // --- replica_connections.cc
  // Returns why this member takes no new session or call, or OK.
  absl::Status CheckNewClient() const;
  // Returns NotServing if the member is impaired and its clients must move.
  absl::Status CheckImpairment() const;
  void CloseIfImpaired();
  // Takes all connections that are not served as far as they get now.
  void AdvanceConnecting();
  void AdvanceOne(ConnectionId id);
  void Advance(Connection& connection);
  void LeavePin(Connection& connection);
  // Ends a session's connection, or a call that has had no effect. The
  // reference is void afterwards.
  void Refuse(Connection& connection, const absl::Status& why);
  void OpenSession(Connection& connection);
  void AskForSession(Connection& connection);
  void OnAttached(const SessionAttached& attached);
  void OnSessionMoved(tree::SessionId session, uint64_t attachment);
  void CloseFencedConnections();
  void WelcomeOrClose(Connection& connection);
  // The connection ends with a Goodbye; the reference is void afterwards.
  void Close(Connection& connection, const absl::Status& status);
  void Forget(Connection& connection);
  // Heard of a client.
  void Touch(Connection& connection);
  void SendTouches();
  // Where clients find the ensemble, while it changes, too.
  Voters CurrentVoters() const;
  void TellVoters();
  // Clients that had better look for another member.
  void CloseLeaderless();
  void OnAttachSession(const PeerEnvelope& envelope,
                       const AttachSession& attach);
  void OnTouches(const PeerEnvelope& envelope, const SessionTouches& touches);

  // --- replica_requests.cc
  void Enqueue(Connection& connection, ClientRequest request);
  void TakeInAll(Connection& connection);
  void TakeIn(Connection& connection, QueuedRequest& queued);
  void TakeInIdentity(Connection& connection, QueuedRequest& queued,
                      const tree::Identity& identity);
  void TakeInWrite(Connection& connection, QueuedRequest& queued,
                   WriteRequest& write);
  void TakeInSessionWrite(Connection& connection, QueuedRequest& queued,
                          WriteRequest& write);
  // Why a write that is new cannot go to the leader; nothing: it can.
  std::optional<Reply> RefuseNew(const Connection& connection,
                                 const WriteRequest& write) const;
  // Answers what can be answered at the head of the queue. With `before`: also
  // the reads in front of that write of the session, which is about to be
  // applied. The connection may be gone afterwards.
  void Pump(ConnectionId id, std::optional<int64_t> before = std::nullopt);
  std::optional<Reply> TryAnswer(Connection& connection, QueuedRequest& queued,
                                 bool now);
  std::optional<Reply> AnswerWrite(const Connection& connection,
                                   const WriteRequest& write) const;
  Reply AnswerRead(Connection& connection, const ReadRequest& read);
  Reply AnswerAddWatch(Connection& connection, const AddWatch& add);
  Reply AnswerRemoveWatch(Connection& connection, const RemoveWatch& remove);
  Reply AnswerSetWatches(Connection& connection, const SetWatches& set);
  Reply AnswerPing() const;
  // The head of the queue is the session's write of this number, and waits.
  bool IsNext(const Connection& connection, int64_t request_id) const;
  // Answers the head of the queue; `told_before` is the outbox's client_bytes()
  // before the answer was looked for. False: the connection is gone.
  bool AnswerNext(Connection& connection, Reply&& reply, uint64_t told_before);
  // An answer told the connection so many bytes. False: with all that it was
  // answered since the last output, that is too much.
  bool CountAnswer(Connection& connection, uint64_t bytes);
  // What a call is told whose answer will not come: `why`, unless its write was
  // sent. Then it may be logged, and is not to be sent again elsewhere.
  Reply GiveUp(const QueuedRequest& asked, const absl::Status& why);
  void TickDeadlines();
  void OnVerdict(const WriteKey& key, const Verdict& verdict);
  // The leader has not taken the write and never will because of what it was
  // sent.
  void OnRefused(const WriteKey& key, const absl::Status& why);
  void RefuseSessionWrite(Connection& connection, int64_t request_id,
                          const absl::Status& why);
  void RetryWrites(Connection& connection, int64_t first_request_id);
  void AnswerCall(Connection& connection, Reply reply);
  void OnForwardRefused(const PeerEnvelope& envelope,
                        const ForwardRefused& refused);

  // --- replica_apply.cc
  // Applies what is committed, up to a bound of work.
  void ApplyCommitted();
  void ForgetCommitted();
  // There is another record, and this output can tell who watches what it
  // changes.
  bool MayApplyNext();
  absl::Status ApplyRecord(const consensus::Record& record);
  absl::Status ApplyTxn(consensus::Zxid zxid, const tree::Txn& txn);
  // What the same connection has asked before this write must not see it.
  void AnswerBefore(consensus::Zxid zxid, const tree::Txn& txn);
  // The write may have been proposed before the connection submitted it.
  static bool MayBeStray(const Connection& connection, consensus::Zxid zxid,
                         int64_t request_id);
  void TellAsker(consensus::Zxid zxid, const tree::Txn& txn,
                 tree::TxnResult result);
  void OnSessionClosed(consensus::Zxid zxid, const tree::Txn& txn,
                       tree::TxnResult result);
  void OnSessionOpened(const tree::Txn& txn, const std::string& password_hash);
  void Diverged(const Divergence& divergence);
  // Where a divergence comes from, if the members are UNSAFE.
  std::string WhyDiverged() const;
  void BeginInstall(uint64_t batch, const consensus::SnapshotMeta& meta);
  // What is committed waits until the state is loaded.
  void BoundWaiting();
  // Unsafe static membership: back to the newest snapshot, see
  // consensus::Output::roll_back.
  void BeginRollBack();
  // `state` takes the place of what was applied here.
  void TakeState(std::unique_ptr<tree::StateMachine> state);
  void SettleReadsBeforeLoad(const tree::StateMachine& next);
  // Of the first `end` requests, those not answered that show the state, or
  // only the linearizable reads that wait for their confirmation.
  void RefuseReads(Connection& connection, size_t end, bool linearizable_only);
  // Notes the newest sessions of a state that was loaded in `opened_`.
  void RecallSessions();
  void SettleWritesAfterLoad();

  const Options options_;
  SeededRandom random_;
  consensus::Core core_;
  const consensus::Zxid logged_at_start_;
  std::unique_ptr<tree::StateMachine> state_;

  int64_t now_ms_ = 0;
  int64_t wall_ms_ = 0;
  bool disk_full_ = false;
  bool files_missing_ = false;
  uint64_t withheld_write_ =
      0;  // the last batch written while they are missing
  size_t max_sessions_ = std::numeric_limits<size_t>::max();
  absl::Status stop_reason_;
  Counters counters_;
  Outbox outbox_;
  uint64_t outputs_taken_ = 0;

  // Who leads, as it was seen last.
  std::pair<MemberId, consensus::Epoch> leader_;
  int64_t leader_since_ms_ = 0;
  int64_t report_at_ms_ = 0;
  int64_t led_ms_ = 0;                // until when a leader heard this member
  std::optional<Proposer> proposer_;  // while this member leads
  consensus::Zxid leader_commit_;     // from the leader's heartbeats
  LagTimer lag_{options_.max_lag_ms};

  RefusedChanges refused_changes_{kRefusedChanges};

  Connections connections_;
  std::vector<ConnectionId> touched_;
  RecentSessions opened_{kRecentSessions};  // anywhere in the ensemble
  WatchDispatcher watch_dispatcher_;
  WriteForwarder forwarder_;
  ReadBatches reads_;
  DigestLog digests_;
  consensus::Zxid digest_told_;
  int64_t tell_digest_at_ms_ = 0;

  std::deque<consensus::Record> to_apply_;
  uint64_t to_apply_bytes_ = 0;
  bool applies_next_ = false;  // the last output came before that
  SnapshotManager snapshots_;
};

}  // namespace quorate::replica

#endif  // QUORATE_COORD_REPLICA_REPLICA_IMPL_H_
