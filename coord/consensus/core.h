// Core: one member's part in the consensus protocol, as a pure state machine.
//
// Messages, ticks and requests go in; one Output comes out. It has no threads,
// files, sockets or clocks; its only chance is the generator that it is given.
// The same inputs in the same order give the same outputs. PROTOCOL.md explains
// the protocol; output.h states what the driver owes.
//
//   Core core(options, recovered, seed);
//   for (;;) {
//     core.Step(...) or core.Tick(elapsed_ms) or core.Propose(...) ...
//     Output output = core.TakeOutput();
//     persist it, send its messages, apply what is committed
//     core.Persisted(output.persist_id);
//   }
//
// Not thread-safe: one thread drives it, or a lock does.

#ifndef QUORATE_COORD_CONSENSUS_CORE_H_
#define QUORATE_COORD_CONSENSUS_CORE_H_

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "coord/base/bytes.h"
#include "coord/base/ids.h"
#include "coord/base/seeded_random.h"
#include "coord/base/zxid.h"
#include "coord/consensus/actions.h"
#include "coord/consensus/conflicts.h"
#include "coord/consensus/election_timeout.h"
#include "coord/consensus/log/durable_state.h"
#include "coord/consensus/log/epoch_history.h"
#include "coord/consensus/log/log_view.h"
#include "coord/consensus/log/persist_queue.h"
#include "coord/consensus/membership/admission.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/consensus/membership/configuration_history.h"
#include "coord/consensus/membership/ensemble_choice.h"
#include "coord/consensus/membership/placement.h"
#include "coord/consensus/membership/rule.h"
#include "coord/consensus/membership/static_membership.h"
#include "coord/consensus/membership/successor_check.h"
#include "coord/consensus/message.h"
#include "coord/consensus/options.h"
#include "coord/consensus/output.h"
#include "coord/consensus/roles.h"

namespace quorate::consensus {

// Where a membership change stands (rule 18).
enum class ChangeState {
  kUnknown,    // never accepted, or forgotten (kRememberedChanges)
  kPending,    // accepted, not committed
  kJoint,      // the joint configuration is committed
  kCommitted,  // the final configuration is committed
  kDone,       // and something after it: old members may be shut down
};
absl::string_view ChangeStateName(ChangeState state);

class Core final : private CoreActions {
 public:
  // `recovered` is what the driver found on disk; for an empty disk its hard
  // state names only the member id and a freshly drawn incarnation, and must be
  // durable before the core is made. A recovered state that contradicts the
  // options gives a core that is stopped and says why (stop_reason()).
  Core(Options options, DurableState recovered, uint64_t seed);

  // A message arrived. Bad ones are refused and counted, never trusted.
  void Step(const Envelope& envelope);

  // Time went on by `elapsed_ms` of a monotonic clock since the last call. To
  // be called about twice every heartbeat.
  void Tick(int64_t elapsed_ms);

  // Nobody serves at `address` any more: the connection to it broke, and a new
  // one was refused. If that was the leader, there is no time-out to wait for.
  // If it is not true, it costs a pre-vote that the others turn down.
  void PeerGone(const std::string& address);

  // See output.h. Persisted(0) does nothing.
  void Persisted(uint64_t persist_id);
  // A write, sync or truncation failed, or damage was found (rule 21).
  void StorageFailed(const std::string& what);
  // Slowest fsync of late, reported to the leader (rule 12).
  void ReportFsync(int64_t fsync_ms) { fsync_ms_ = fsync_ms; }
  // For rule 12: the size of the tree, and the largest one that `member` has
  // memory for, or 0. Only a leader keeps them, and only for its epoch.
  void ReportMemory(MemberId member, uint64_t max_tree_bytes,
                    uint64_t tree_bytes);

  // While the driver cannot apply what is committed, and has too much of it: a
  // follower acknowledges no further records, so that its leader soon sends no
  // more. Votes and heartbeats go on. Forgotten when the leader changes.
  void HoldAcks(bool hold);

  // Appends a txn. FailedPrecondition: not the leader. Unavailable: leadership
  // or the epoch is just changing hands; try again. ResourceExhausted: too much
  // waits for a quorum. The txn is committed only when it comes out in
  // Output::committed under the zxid returned.
  absl::StatusOr<Zxid> Propose(Bytes payload);
  // What Propose() would say now of a payload of at most so many bytes.
  absl::Status CanPropose(uint64_t bytes) const;

  // Asks from which zxid on a local read is linearizable. The answer comes in
  // Output::reads, always, unless the member stops. `token` is the caller's.
  void RequestRead(uint64_t token);

  // Asks for a change of membership; PlanMembership only asks (dry run). On a
  // member that is not the leader both refuse by rule 8. An accepted change of
  // voters or of a voter's address waits for a round of heartbeats (rule 15),
  // and is dropped if too few members answer.
  AdmissionDecision ChangeMembership(const MembershipChange& change);
  AdmissionDecision PlanMembership(const MembershipChange& change) const;
  ChangeState StateOfChange(uint64_t change_id) const;
  // The decision on a change that waits for that round, or was the last to be
  // dropped; nullptr for any other. Valid until the next input.
  const AdmissionDecision* UnconfirmedDecision(uint64_t change_id) const;

  // An operator orders the founding. The order expires after a few election
  // timeouts unless it is repeated. On a member of an ensemble it does nothing.
  // Refused if this member is no founder, or has heard of an ensemble.
  std::optional<Refusal> OrderFounding(bool skip_listening);

  // An operator gives up this member's ensemble, which must be `ensemble`. The
  // member stops as if it had given way in a conflict.
  std::optional<Refusal> Retire(EnsembleId ensemble);

  // The driver has asked KnownAddresses(), and knows this for certain.
  void ReportOthersLackQuorum(bool lack) { others_lack_quorum_ = lack; }

  // Hands leadership to `target`, or to the voter that is furthest if none.
  // FailedPrecondition: not the leader. InvalidArgument: no such other voter.
  absl::Status TransferLeadership(MemberId target);

  // The driver has made a snapshot durable that contains everything applied up
  // to `meta.zxid`. Its disk may drop records up to there or log().base(),
  // whichever is lower. REQUIRES: meta.zxid <= applied(), and the log was
  // durable up to there before the snapshot was.
  void SnapshotTaken(const SnapshotMeta& meta);
  // The configuration to store with a snapshot at `zxid`, and its zxid.
  // REQUIRES: zxid <= applied(), and at or above log().base().
  ConfigurationHistory::Entry ConfigurationAt(Zxid zxid) const;
  // The same with all else that a snapshot stores, except for its size.
  SnapshotMeta DescribeSnapshot(Zxid zxid) const;
  // A follower waits for a snapshot, and there is none fit for it: the driver
  // takes one now.
  bool NeedsSnapshot() const;
  // The file of the snapshot at `zxid` is gone or damaged. If that is the
  // newest, NeedsSnapshot() asks for another.
  void SnapshotLost(Zxid zxid);
  bool IsSnapshotLost(Zxid zxid) const { return zxid == lost_snapshot_; }
  // Snapshots that chunks are being sent of: the driver keeps their files.
  std::set<Zxid> SnapshotsInUse() const;

  // Answers one of Output::log_reads. No records mean that it has failed.
  void LogWasRead(const LogRead& read, std::vector<Record> records);

  // Lets the next output store the commit point. Tick() does that once in an
  // election timeout; call it before an orderly shutdown.
  void StoreCommit();

  Output TakeOutput();

  // --- What it knows, for status, metrics, tests and checks ---------------
  const Role& role() const { return role_; }
  bool IsLeader() const { return std::holds_alternative<Leader>(role_); }
  bool IsStopped() const { return std::holds_alternative<Stopped>(role_); }
  // "joining", "founding", "learner", "follower", "candidate", "leader",
  // "stopped".
  absl::string_view RoleName() const;
  // What a founder or joiner waits for, in words; empty: it is a member.
  std::string WaitsFor() const;
  MemberId leader() const;  // none: unknown
  Epoch epoch() const { return hard_state_.accepted_epoch; }
  const HardState& hard_state() const { return hard_state_; }
  MemberKey key() const {
    return {hard_state_.member, hard_state_.incarnation};
  }
  Profile profile() const;
  const Options& options() const { return options_; }
  // It runs with static membership, to show the outage.
  bool IsUnsafe() const { return static_membership_.has_value(); }
  const LogView& log() const { return log_; }
  const EpochHistory& epochs() const { return epochs_; }
  const ConfigurationHistory& configurations() const { return history_; }
  const Configuration& configuration() const {
    return *history_.Newest().configuration;
  }
  // The configuration that counts (rule 10).
  const Configuration& Effective() const;
  const std::optional<SnapshotMeta>& snapshot() const { return snapshot_; }
  Zxid commit() const { return commit_; }
  // Last record handed out in Output::committed. It may be above durable().
  Zxid applied() const { return applied_; }
  Zxid durable() const { return persists_.durable(); }
  // The size of the records that wait for this member's disk.
  uint64_t UnsyncedBytes() const;
  int64_t fsync_ms() const { return fsync_ms_; }  // see ReportFsync()
  // The same, or the time for which a stalled disk has kept a write waiting.
  int64_t FsyncMs() const;
  // A write has waited for longer than Options::disk_stall_ms.
  bool IsDiskStalled() const;
  // It has also waited far longer than this disk's recent syncs took.
  bool IsDiskHung() const;
  int64_t now_ms() const { return now_ms_; }
  // Options::election_ms, or more after false alarms (election_timeout.h).
  int64_t election_timeout_ms() const { return timeout_.ms(); }
  // This member leads only because its timeout has grown. Members with a
  // shorter one may have elected another leader.
  bool IsLeadershipInDoubt() const;
  // Refusals so far, of messages and of changes, by rule number.
  const std::array<uint64_t, kRuleCount>& refusals() const { return refusals_; }
  // Why it stopped; nullptr while it runs.
  const Refusal* stop_reason() const;
  // It has stopped for StopCause::kGaveWay or kOtherHistory. It still answers
  // messages then, so the driver keeps it running.
  bool IsStoppedInConflict() const;
  // What it has recently seen of such a conflict; empty if nothing.
  std::string DescribeConflict(Conflict conflict) const;
  const Conflicts& conflicts() const { return conflicts_; }
  const EnsembleChoice& choice() const { return choice_; }
  // Whether this member, which is empty, may join `ensemble` now.
  bool MayJoin(EnsembleId ensemble) const;
  // For Options::ensemble_to_join, once it has stopped to take a new id.
  EnsembleId EnsembleToJoin() const;
  // The other addresses in its flags, its configuration and choice().
  std::set<std::string> KnownAddresses() const;
  bool others_lack_quorum() const { return others_lack_quorum_; }
  // What a leader knows of its members; nothing on others.
  std::optional<AdmissionFacts> Facts() const;

 private:
  // A leader, founder and joiner have classes of their own; see actions.h.

  // core.cc: what is common to all roles.
  void RecoverOrStop(const DurableState& recovered);
  void StartRole();
  void StartAsMember();
  bool Admissible(const Envelope& envelope);
  bool AdmissibleSender(const Envelope& envelope);
  void Dispatch(const Envelope& envelope);
  void OnJoinRequest(const Envelope& envelope, const JoinRequest& request);
  void OnRefused(const Envelope& envelope, const Refused& refused);
  bool Holds(Zxid acknowledged) const;
  void Stop(Refusal why) override;
  void StopDurably(StopCause cause, const std::string& reason) override;
  void Send(const Envelope& to, Message message);  // answers `to`
  void SendTo(MemberId id, const std::string& address,
              Message message) override;
  void SendDurably(MemberId id, const std::string& address,
                   Message message) override;
  Envelope MakeEnvelope(MemberId id, const std::string& address,
                        Message message) const;
  void Refuse(const Envelope& envelope, Refusal refusal);
  void Count(Rule rule, MemberId peer, const std::string& reason) override;
  void CountRefusedChange(Rule rule) override;
  void AnswerRead(ReadResult result) override {
    output_.reads.push_back(result);
  }
  void ReadLog(const LogRead& read) override {
    output_.log_reads.push_back(read);
  }
  uint64_t DrawRandom() override { return random_.Next(); }
  void Emit(Event event) override { output_.events.push_back(event); }
  // What `hard_state_` says now is to be made durable.
  void SaveHardState();
  void NoteEpoch(const Record& record);
  void AppendToLog(Record record) override;
  void TruncateLog(Zxid zxid);
  void Commit(Zxid zxid) override { commit_ = std::max(commit_, zxid); }
  void StoreChunk(const SnapshotChunk& chunk) override {
    output_.snapshot_chunks.push_back(chunk);
  }
  void InstallSnapshot(const SnapshotMeta& meta) override;
  void ConfigurationChanged();
  bool MayRunAheadOfDisk() const;
  void HandOutCommitted();
  void FinishPersist();
  void ProbeDisk();
  // This output holds something that a message may have to wait for.
  bool PromisePending() const;
  bool MayCampaign() const;
  bool SettledAway(MemberId id) const;
  void StartFounding();
  void EnterEnsemble(EnsembleId ensemble) override;
  void JoinInsteadOfFounding() override;
  std::string NextAddress() override;

  // election.cc: campaigns and votes.
  void ResetElectionTimer();
  void AwaitElection();
  void AdaptTimeout();
  void ReportTimeout(MemberId suspect);
  void CampaignOrAsk();
  Epoch NextEpoch(Epoch above = 0) const;
  void StartCampaign(bool pre, Epoch aim, Epoch transfer_of);
  void OnPreVote(const Envelope& envelope, const PreVote& request);
  bool Outranks(const Candidate& own, MemberId rival,
                const PreVote& request) const;
  void OnVote(const Envelope& envelope, const Vote& request);
  void OnPreVoteReply(const Envelope& envelope, const PreVoteReply& reply);
  void OnVoteReply(const Envelope& envelope, const VoteReply& reply);
  void OnTransferNow(const Envelope& envelope, const TransferNow& order);
  bool WouldVote(const Envelope& envelope, Epoch asked, Zxid last_zxid,
                 const EpochHistory& epochs, Epoch transfer_of) const;
  bool HearsALeaderOtherThan(MemberId candidate) const;
  void NoteAnswer(const Envelope& envelope, Epoch accepted_epoch, bool granted);
  void CountOwnVote();
  void DecideCampaign();
  void SendToVoters(const Message& message);
  void BecomeLeader();
  void StepDown() override;
  void MoveToFreshEpoch(Epoch above) override;

  // follower.cc: following a leader.
  void BecomeFollower(MemberId leader, const std::string& address);
  // Follows the sender if its epoch allows; false if the message is void.
  bool FollowSender(const Envelope& envelope, Epoch sender_epoch);
  void OnHistoryRequest(const Envelope& envelope,
                        const HistoryRequest& request);
  void OnProposals(const Envelope& envelope, const Proposals& proposals);
  bool CompareHistory(const Envelope& envelope, Epoch sender_epoch,
                      const EpochHistory& theirs);
  enum class Fit { kFits, kGap, kContradicts };
  Fit AcceptRecords(const Proposals& proposals);
  void OnHeartbeat(const Envelope& envelope, const Heartbeat& heartbeat);
  void OnSnapshotChunk(const Envelope& envelope, const SnapshotChunk& chunk);
  void SendHistory(uint64_t ask);
  void SendAck();
  void FollowCommit(Follower& follower, Zxid commit);
  void TakeOffer(Follower& follower);
  Zxid AckZxid(const Follower& follower) const;
  void AskWhetherMember();
  void ForwardReads(Follower& follower);
  void OnReadReply(const Envelope& envelope, const ReadReply& reply);
  void TickReads(Follower& follower);
  void FailReads(const std::vector<uint64_t>& tokens);

  // compaction.cc: what is forgotten of the log.
  void TrimLog();
  void CompactLog(Zxid limit);
  void ForgetLog(Zxid zxid);

  // unsafe.cc: static membership, to show the outage.
  void BelieveListOrStop();
  std::optional<Refusal> CheckSafety() const;
  void StartStatic();
  bool IsStaticPeer(MemberId id) const;
  bool MayFollow(const Envelope& envelope, Epoch sender_epoch);
  Zxid TruncationFloor() const;
  HistoryReply HistoryAboveFloor(uint64_t ask) const;
  void RollBack();

  Options options_;
  SeededRandom random_;
  HardState hard_state_;
  std::optional<SnapshotMeta> snapshot_;
  std::optional<Zxid> lost_snapshot_;
  LogView log_;
  EpochHistory epochs_;
  ConfigurationHistory history_;
  std::optional<StaticMembership> static_membership_;  // nothing: safe
  PersistQueue persists_;
  ElectionTimeout timeout_;
  Role role_;
  Conflicts conflicts_;
  Placement placement_;
  SuccessorCheck successor_check_;
  EnsembleChoice choice_;
  bool others_lack_quorum_ = false;

  Zxid commit_;
  Zxid applied_;
  int64_t now_ms_ = 0;
  int64_t election_at_ms_ = 0;
  int64_t last_election_ms_ = 0;  // when it last campaigned or voted
  int fruitless_elections_ = 0;   // since a leader was heard, up to a bound
  MemberId gone_leader_;          // see PeerGone(); none once it is heard again
  int64_t fsync_ms_ = 0;
  int64_t last_persist_ms_ = 0;
  int64_t store_commit_at_ms_ = 0;
  // Highest epoch that a voter was found to have accepted; a campaign aims
  // above it. Volatile: it only saves a round.
  Epoch epoch_floor_ = 0;
  uint64_t next_persist_id_ = 1;
  // Begins at random in every life, so that a late answer to an earlier life
  // of this member answers nothing.
  uint64_t next_read_batch_;
  size_t next_address_ = 0;
  std::array<uint64_t, kRuleCount> refusals_ = {};

  Output output_;
  bool has_promise_ = false;  // messages must wait for its hard state
  // Messages of this output that wait for its own hard state.
  std::vector<Envelope> held_;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_CORE_H_
