// CoreState: everything that one member knows.
//
// The handlers of the roles are made for one input, and keep what they remember
// here. Code outside coord/consensus reads it through Core::state(), and never
// changes it. Not thread-safe.

#ifndef QUORATE_COORD_CONSENSUS_STATE_CORE_STATE_H_
#define QUORATE_COORD_CONSENSUS_STATE_CORE_STATE_H_

#include <cstdint>
#include <optional>
#include <string>
#include <variant>

#include "absl/strings/string_view.h"
#include "coord/base/ids.h"
#include "coord/base/seeded_random.h"
#include "coord/base/zxid.h"
#include "coord/consensus/log/durable_state.h"
#include "coord/consensus/log/epoch_history.h"
#include "coord/consensus/log/log_view.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/consensus/membership/configuration_history.h"
#include "coord/consensus/membership/rule.h"
#include "coord/consensus/state/election_timeout.h"
#include "coord/consensus/state/life_cycle_memory.h"
#include "coord/consensus/state/message.h"
#include "coord/consensus/state/options.h"
#include "coord/consensus/state/outbox.h"
#include "coord/consensus/state/roles.h"
#include "coord/consensus/state/static_membership.h"

namespace quorate::consensus {

// The log, and what follows from it. LogWriter and Compactor change it.
struct LogState {
  LogView records;
  EpochHistory epochs = {};
  ConfigurationHistory configurations = {};
  std::optional<SnapshotMeta> snapshot = {};  // the newest one
  std::optional<Zxid> lost_snapshot = {};     // see Core::SnapshotLost()
  Zxid commit = {};
  Zxid applied = {};
  int64_t store_commit_at_ms = 0;
};

// What a member remembers from one election to the next.
struct ElectionState {
  ElectionTimeout timeout;
  int64_t due_ms = 0;   // when it campaigns, unless it hears a leader
  int64_t last_ms = 0;  // when it last campaigned or voted
  int fruitless = 0;    // elections since a leader was heard, up to a bound
  MemberId gone_leader = {};  // see Core::PeerGone(); none once it is heard
  // The highest epoch that a voter was found to have accepted. A campaign aims
  // above it, which only saves a round.
  Epoch epoch_floor = 0;
};

class CoreState {
 public:
  // Takes the hard state and the snapshot. LogWriter::Recover() takes the log.
  CoreState(Options options, const DurableState& recovered, uint64_t seed);

  // --- The member ---------------------------------------------------------
  const Options& options() const { return options_; }
  const HardState& hard_state() const { return hard_state_; }
  MemberKey key() const {
    return {hard_state_.member, hard_state_.incarnation};
  }
  Epoch epoch() const { return hard_state_.accepted_epoch; }
  bool IsEpochDurable() const {
    return outbox_.persists().durable_epoch() >= epoch();
  }
  int64_t now_ms() const { return now_ms_; }
  int64_t fsync_ms() const { return fsync_ms_; }  // see Core::ReportFsync()
  // It runs with static membership, to show the outage.
  bool IsUnsafe() const { return static_membership_.has_value(); }
  const Outbox& outbox() const { return outbox_; }
  const LifeCycleMemory& life_cycle() const { return life_cycle_; }

  // --- Its role -----------------------------------------------------------
  const Role& role() const { return role_; }
  // Returns nullptr if the member has another role.
  template <typename RoleType>
  const RoleType* As() const {
    return std::get_if<RoleType>(&role_);
  }
  bool IsLeader() const { return std::holds_alternative<Leader>(role_); }
  bool IsStopped() const { return std::holds_alternative<Stopped>(role_); }
  // "joining", "founding", "learner", "follower", "candidate", "leader",
  // "stopped".
  absl::string_view RoleName() const;
  MemberId leader() const;  // none: unknown
  // Why it stopped; nullptr while it runs.
  const Refusal* stop_reason() const;
  // It has stopped for StopCause::kGaveWay or kOtherHistory. It still answers
  // messages then, so the driver keeps it running.
  bool IsStoppedInConflict() const;
  bool MayCampaign() const;
  // Returns an epoch above `above`, and above every one that this member or a
  // voter that it has heard has accepted. Returns 0 if there is none.
  Epoch NextEpoch(Epoch above = 0) const;
  // Options::election_ms, or more after false alarms (election_timeout.h).
  int64_t election_timeout_ms() const { return election_.timeout.ms(); }
  // The time between a leader's heartbeats: Options::heartbeat_ms, but at most
  // kDefaultHeartbeatMs.
  int64_t HeartbeatIntervalMs() const;

  // --- Its log ------------------------------------------------------------
  const LogView& log() const { return log_.records; }
  const EpochHistory& epochs() const { return log_.epochs; }
  const ConfigurationHistory& configurations() const {
    return log_.configurations;
  }
  // The newest configuration, committed or not.
  const Configuration& configuration() const {
    return *log_.configurations.Newest().configuration;
  }
  // The configuration that counts (rule 10).
  const Configuration& Effective() const;
  Zxid commit() const { return log_.commit; }
  // The last record handed out in Output::committed. It may be above durable().
  Zxid applied() const { return log_.applied; }
  Zxid durable() const { return outbox_.persists().durable(); }
  // The size of the records that wait for this member's disk.
  uint64_t UnsyncedBytes() const;
  // Whether it may apply and report records that its own disk still lacks.
  bool MayRunAheadOfDisk() const;
  const std::optional<SnapshotMeta>& snapshot() const { return log_.snapshot; }
  bool IsSnapshotLost(Zxid zxid) const { return zxid == log_.lost_snapshot; }
  // The configuration to store with a snapshot at `zxid`, and its zxid.
  // REQUIRES: zxid <= applied(), and at or above log().base().
  ConfigurationHistory::Entry ConfigurationAt(Zxid zxid) const;
  // The same with all else that a snapshot stores, except for its size.
  SnapshotMeta DescribeSnapshot(Zxid zxid) const;

  // --- For the handlers ---------------------------------------------------
  template <typename RoleType>
  RoleType* As() {
    return std::get_if<RoleType>(&role_);
  }
  // A change is stored only by SaveHardState().
  HardState& mutable_hard_state() { return hard_state_; }
  LogState& mutable_log() { return log_; }
  ElectionState& election() { return election_; }
  Outbox& outbox() { return outbox_; }
  LifeCycleMemory& life_cycle() { return life_cycle_; }
  std::optional<StaticMembership>& static_membership() {
    return static_membership_;
  }
  SeededRandom& generator() { return random_; }
  uint64_t NextReadBatch() { return next_read_batch_++; }
  void AdvanceClock(int64_t elapsed_ms) { now_ms_ += elapsed_ms; }
  void set_fsync_ms(int64_t fsync_ms) { fsync_ms_ = fsync_ms; }

  void SaveHardState() { outbox_.Promise(hard_state_); }
  // `voted_for` is none if the member follows a leader that it has not elected.
  void AcceptEpoch(Epoch epoch, const MemberKey& voted_for);
  void SendTo(MemberId id, const std::string& address, Message message);
  void Reply(const Envelope& to, Message message);
  // These two send once the saved hard state is durable.
  void SendDurably(MemberId id, const std::string& address, Message message);
  void SendToVoters(const Message& message);

  void ResetElectionTimer();
  // These end the present role, and destroy its state. Become() requires that
  // no read waits; the others fail the reads that do.
  void Become(Role role);
  void BecomeFollower(MemberId leader = {}, const std::string& address = "");
  // Follows no leader, and waits a whole election timeout for one.
  void StepDown();
  void Stop(Refusal why);

 private:
  Envelope MakeEnvelope(MemberId id, const std::string& address,
                        Message message) const;

  Options options_;
  SeededRandom random_;
  HardState hard_state_;
  Role role_;
  LogState log_;
  ElectionState election_;
  Outbox outbox_;
  LifeCycleMemory life_cycle_;
  std::optional<StaticMembership> static_membership_;  // nothing: safe
  int64_t now_ms_ = 0;
  int64_t fsync_ms_ = 0;
  // Begins at random in every process, so that a late answer to an earlier one
  // answers nothing.
  uint64_t next_read_batch_;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_STATE_CORE_STATE_H_
