#include "coord/consensus/core.h"

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "coord/base/bytes.h"
#include "coord/base/check.h"
#include "coord/base/ids.h"
#include "coord/base/zxid.h"
#include "coord/consensus/conflict_handler.h"
#include "coord/consensus/guard.h"
#include "coord/consensus/leader/join_handler.h"
#include "coord/consensus/leader/leadership.h"
#include "coord/consensus/log/durable_state.h"
#include "coord/consensus/log/persist_queue.h"
#include "coord/consensus/membership/bootstrap.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/consensus/membership/configuration_history.h"
#include "coord/consensus/membership/founder.h"
#include "coord/consensus/membership/joiner.h"
#include "coord/consensus/membership/lost_disk.h"
#include "coord/consensus/membership/older_formats.h"
#include "coord/consensus/membership/placement.h"
#include "coord/consensus/membership/rule.h"
#include "coord/consensus/membership/static_membership.h"
#include "coord/consensus/membership/successor_check.h"
#include "coord/consensus/message.h"
#include "coord/consensus/output.h"
#include "coord/consensus/roles.h"

namespace quorate::consensus {
namespace {

constexpr int64_t kDiskProbeMs = 2'000;
// On a disk that is only slow, a write waits for at most this many syncs.
constexpr int64_t kMostSyncsPerWrite = 6;
// No slow disk explains a wait of this many times Options::disk_stall_ms.
constexpr int64_t kMostStallsPerWrite = 10;

template <typename... Handlers>
struct Overloaded : Handlers... {
  using Handlers::operator()...;
};
template <typename... Handlers>
Overloaded(Handlers...) -> Overloaded<Handlers...>;

Zxid EndOf(const DurableState& state) {
  return state.log.empty() ? state.log_base : state.log.back().zxid;
}

// Messages that a member without an ensemble may act on (rule 2).
bool IsForNewcomers(const Message& message) {
  return std::holds_alternative<FoundingConfirm>(message) ||
         std::holds_alternative<FoundingVeto>(message) ||
         std::holds_alternative<Founded>(message) ||
         std::holds_alternative<JoinReply>(message) ||
         std::holds_alternative<Refused>(message);
}

// Messages that a member without an ensemble may send.
bool IsFromNewcomers(const Message& message) {
  return std::holds_alternative<FoundingConfirm>(message) ||
         std::holds_alternative<FoundingVeto>(message) ||
         std::holds_alternative<JoinRequest>(message);
}

Refusal StoredRefusal(const HardState& state) {
  const bool gave_way = state.stop_cause == StopCause::kGaveWay;
  return {gave_way ? Rule::kUnanimousBootstrap : Rule::kIncarnation,
          state.refusal,
          {},
          {}};
}

// After a founding from copies, only the member with the data can be elected.
// Clients are waiting, so it campaigns as soon as it has told another founder.
bool AwaitsFirstElection(const Core& core) {
  const std::optional<Manifest>& manifest = core.options().manifest;
  return manifest && manifest->from_copies && core.snapshot() &&
         core.snapshot()->configuration_zxid == core.log().last() &&
         core.epoch() == core.log().last().epoch() && core.leader().IsNone();
}

}  // namespace

Core::Core(Options options, DurableState recovered, uint64_t seed)
    : options_(std::move(options)),
      random_(seed),
      hard_state_(recovered.hard_state),
      snapshot_(recovered.snapshot),
      log_(recovered.log_base),
      persists_(EndOf(recovered), recovered.hard_state.accepted_epoch),
      timeout_(options_.election_ms),
      next_read_batch_(random_.Next()) {
  Founder::FoundOrJoin(hard_state_, options_);
  if (!options_.static_members.empty()) BelieveListOrStop();
  if (!IsStopped()) RecoverOrStop(recovered);
  if (!IsStopped()) StartRole();
}

void Core::RecoverOrStop(const DurableState& recovered) {
  if (hard_state_.member.IsNone() || hard_state_.incarnation.IsNone()) {
    return Stop({Rule::kBadStorage,
                 "the data directory names no member id or incarnation; "
                 "restore it or start with an empty one",
                 {},
                 {}});
  }
  if (snapshot_.has_value()) {
    commit_ = applied_ = snapshot_->zxid;
    epochs_ = snapshot_->epochs;
    if (On(Guard::kSnapshotConfiguration)) {
      history_.Reset(snapshot_->configuration_zxid, snapshot_->configuration);
    }
  }
  const bool has_epochs = !epochs_.starts().empty();
  for (const Record& record : recovered.log) {
    if (!log_.Follows(record.zxid)) {
      return Stop({Rule::kBadStorage,
                   absl::StrCat("record ", ToString(record.zxid),
                                " does not follow ", ToString(log_.last()),
                                " in the log; repair it from the peers"),
                   {},
                   {}});
    }
    if (!has_epochs || record.zxid > applied_) NoteEpoch(record);
    log_.Append(record);
    if (record.CarriesConfiguration() && record.zxid > applied_) {
      history_.Append(record.zxid, record.configuration);
    }
  }
  if (!log_.Contains(applied_)) {
    return Stop({Rule::kBadStorage,
                 absl::StrCat("the log does not contain the snapshot's record ",
                              ToString(applied_), "; repair it from the peers"),
                 {},
                 {}});
  }
  commit_ = std::max(commit_, hard_state_.committed);
  if (!log_.Contains(commit_)) {
    Stop({Rule::kBadStorage,
          absl::StrCat("the log ends at ", ToString(log_.last()),
                       ", but this member had committed ", ToString(commit_),
                       ": the disk has lost synced writes; replace the member"),
          {},
          {}});
  }
}

void Core::StartRole() {
  if (std::optional<Refusal> refusal = CheckSafety()) {
    return Stop(*std::move(refusal));
  }
  if (IsUnsafe()) return StartStatic();
  if (hard_state_.removed) {
    return Stop({Rule::kOrderlyExit,
                 absl::StrCat("member ", ToString(hard_state_.member),
                              " was removed from the ensemble; to come back, "
                              "join with an empty disk under a new id"),
                 {},
                 {}});
  }
  if (!hard_state_.refusal.empty()) {
    return Stop(StoredRefusal(hard_state_));
  }
  if (Founder::MintedInVain(*this)) {
    hard_state_.ensemble = EnsembleId();
    return StartFounding();
  }
  if (!hard_state_.ensemble.IsNone()) return StartAsMember();
  if (!options_.manifest.has_value() && options_.seeds.empty()) {
    return Stop({Rule::kNoSelfStart,
                 "the disk is empty: give either a manifest to found an "
                 "ensemble or seeds to join one",
                 {},
                 {}});
  }
  if (options_.manifest.has_value() && !options_.joins_only)
    return StartFounding();
  role_ = Joining{};
}

void Core::StartAsMember() {
  // Rule 6: any other list of founders is ignored.
  if (Founder::HasFoundedFromManifest(*this)) {
    hard_state_.fixed_manifest_hash = options_.manifest->FixedHash();
  } else if (options_.manifest.has_value() && !On(Guard::kRule6OneTruth)) {
    return StartFounding();
  }
  if (IsUnservedSuccessor(*this)) conflicts_.age().Begin(now_ms_);
  BecomeFollower(MemberId(), "");
  ResetElectionTimer();
}

void Core::Step(const Envelope& envelope) {
  if (IsStopped()) {
    ConflictHandler(*this, *this, conflicts_).AnswerWhileStopped(envelope);
    return;
  }
  // Whatever the message says, it shows that the sender's ensemble exists.
  if (!envelope.ensemble.IsNone() && hard_state_.ensemble.IsNone()) {
    if (IsInOwnList(options_, hard_state_))
      choice_.Observe(envelope, options_, hard_state_, now_ms_);
    if (auto* founding = std::get_if<Founding>(&role_)) {
      Founder(*this, *this, founding).OnCall(envelope);
    } else if (auto* joining = std::get_if<Joining>(&role_)) {
      Joiner(*this, *this, *joining).OnCall(envelope);
    }
  }
  if (!Admissible(envelope)) return;
  if (envelope.from.id == gone_leader_) gone_leader_ = MemberId();
  if (timeout_.Heard(envelope.from.id, now_ms_))
    ReportTimeout(envelope.from.id);
  Dispatch(envelope);
}

std::optional<Refusal> Core::OrderFounding(bool skip_listening) {
  if (auto* founding = std::get_if<Founding>(&role_)) {
    return Founder(*this, *this, founding).Order(skip_listening);
  }
  if (IsStopped()) return *stop_reason();
  if (!hard_state_.ensemble.IsNone()) return std::nullopt;
  return Refusal{Rule::kNoSelfStart,
                 absl::StrCat("member ", ToString(hard_state_.member),
                              " is joining an existing ensemble, and founds "
                              "none; see `quorate status`"),
                 {},
                 {}};
}

std::optional<Refusal> Core::Retire(EnsembleId ensemble) {
  if (ensemble.IsNone() || ensemble != hard_state_.ensemble || IsUnsafe()) {
    return Refusal{Rule::kEnsembleId,
                   absl::StrCat("expected a member of the safe ensemble ",
                                ToString(ensemble), "; found one of ",
                                ToString(hard_state_.ensemble)),
                   {},
                   {}};
  }
  if (!IsStopped()) {
    StopDurably(StopCause::kGaveWay,
                "an operator has retired this member's ensemble; its data is "
                "kept");
  }
  return std::nullopt;
}

bool Core::Admissible(const Envelope& envelope) {
  const Message& message = envelope.message;
  // A founder must learn of an ensemble, whichever member it expects here.
  if (std::holds_alternative<FoundingConfirm>(message) &&
      envelope.ensemble.IsNone() && !hard_state_.ensemble.IsNone() &&
      envelope.to != hard_state_.member) {
    return true;
  }
  const bool is_foreign = !hard_state_.ensemble.IsNone() &&
                          envelope.ensemble != hard_state_.ensemble &&
                          On(Guard::kRule1EnsembleId);
  if (is_foreign && !(envelope.ensemble.IsNone() && IsFromNewcomers(message))) {
    ConflictHandler(*this, *this, conflicts_).OnOtherEnsemble(envelope);
    return false;
  }
  if (!envelope.to.IsNone() && envelope.to != hard_state_.member) {
    Count(Rule::kNoResurrection, envelope.from.id,  // an address used again
          absl::StrCat("member ", ToString(envelope.from.id),
                       " expects this address, ", options_.address,
                       ", to belong to member ", ToString(envelope.to),
                       "; it belongs to member ", ToString(hard_state_.member),
                       IsForSameMachine(envelope, hard_state_)
                           ? ": the machine has another disk now"
                           : ": correct the list of one of them"));
    // This disk may have returned after it was replaced, and know no member
    // that is still there.
    if (!hard_state_.ensemble.IsNone() && leader().IsNone() &&
        std::holds_alternative<Heartbeat>(message)) {
      SendTo(MemberId(), envelope.from_address, JoinRequest{profile()});
    }
    return false;
  }
  if (hard_state_.ensemble.IsNone()) {
    if (IsForNewcomers(message) || !On(Guard::kRule2NoSelfStart)) return true;
    Count(Rule::kNoSelfStart, envelope.from.id,
          "this member does not belong to an ensemble yet");
    return false;
  }
  if (is_foreign) return true;  // a newcomer
  return !placement_.OnMessage(*this, *this, envelope) &&
         AdmissibleSender(envelope);
}

// A sender is judged by the committed configuration, as only that is for ever:
// an uncommitted one may name an incarnation that never comes to be.
bool Core::AdmissibleSender(const Envelope& envelope) {
  const Message& message = envelope.message;
  const MemberKey& from = envelope.from;
  if (IsUnsafe() && !IsStaticPeer(from.id)) {
    Count(Rule::kOneTruth, from.id, "the sender is not in this member's list");
    return false;
  }
  const Configuration& committed = *history_.At(commit_).configuration;
  const Member* known = committed.Find(from.id);
  const bool stranger =
      known != nullptr && known->incarnation != from.incarnation;
  if (stranger && On(Guard::kRule4Incarnation) &&
      !std::holds_alternative<JoinRequest>(message)) {
    if (!IsFinalWord(message)) Refuse(envelope, OtherIncarnation(*known));
    return false;
  }
  const bool asks = std::holds_alternative<PreVote>(message) ||
                    std::holds_alternative<Vote>(message);
  if (!SettledAway(from.id) || !On(Guard::kRule18OrderlyExit) ||
      std::holds_alternative<JoinRequest>(message)) {
    return true;
  }
  // A removed leader still hands over. Otherwise nothing that a removed member
  // says counts: it may have been started from an old image.
  if (!asks && (from.id == leader() || !On(Guard::kIgnoreRemoved))) return true;
  if (asks || std::holds_alternative<Heartbeat>(message)) {
    Refuse(envelope,
           RefuseRemoved(configuration(), from.id, envelope.from_address));
  }
  return false;
}

void Core::StartFounding() {
  if (auto refusal = Founder::CheckManifest(*this)) {
    return Stop(*std::move(refusal));
  }
  conflicts_.age().ObserveFounding(
      /*has_confirmed=*/hard_state_.manifest_hash != 0, /*mints=*/false,
      now_ms_);
  hard_state_.manifest_hash = options_.manifest->Hash();
  hard_state_.fixed_manifest_hash = options_.manifest->FixedHash();
  SaveHardState();
  Founding founding;
  founding.confirmed[hard_state_.member] = {hard_state_.incarnation, now_ms_,
                                            options_.copy};
  role_ = std::move(founding);
}

void Core::EnterEnsemble(EnsembleId ensemble) {
  hard_state_.ensemble = ensemble;
  SaveHardState();
  BecomeFollower(MemberId(), "");
  ResetElectionTimer();
}

void Core::JoinInsteadOfFounding() {
  conflicts_.age().ForgetBeginning();
  role_ = Joining{};
}

bool Core::MayJoin(EnsembleId ensemble) const {
  return !IsInOwnList(options_, hard_state_) || !On(Guard::kOwnEnsembleOnly) ||
         (!ensemble.IsNone() && ensemble == choice_.Chosen(options_, now_ms_));
}

EnsembleId Core::EnsembleToJoin() const {
  return hard_state_.ensemble.IsNone() ? choice_.Chosen(options_, now_ms_)
                                       : hard_state_.ensemble;
}

std::set<std::string> Core::KnownAddresses() const {
  std::set<std::string> addresses(options_.seeds.begin(), options_.seeds.end());
  if (options_.manifest.has_value()) {
    for (const Manifest::Founder& founder : options_.manifest->founders)
      addresses.insert(founder.address);
  }
  for (const Member& member : configuration().members())
    addresses.insert(WithoutAlias(member.address));
  for (const std::string& address : choice_.Addresses())
    addresses.insert(address);
  addresses.erase(options_.address);
  return addresses;
}

// The addresses that this member was told about, in turn, but its own.
std::string Core::NextAddress() {
  std::vector<std::string> addresses = options_.seeds;
  if (configuration().version() != 0) {
    addresses.clear();
    for (const Member& member : configuration().members()) {
      addresses.push_back(member.address);
    }
  } else if (options_.manifest.has_value()) {
    for (const Manifest::Founder& founder : options_.manifest->founders) {
      addresses.push_back(founder.address);
    }
  }
  addresses.erase(
      std::remove(addresses.begin(), addresses.end(), options_.address),
      addresses.end());
  if (addresses.empty()) return "";
  return addresses[next_address_++ % addresses.size()];
}

std::string Core::WaitsFor() const {
  if (const auto* founding = std::get_if<Founding>(&role_)) {
    return Founder::WaitsFor(*this, *founding);
  }
  if (const auto* joining = std::get_if<Joining>(&role_)) {
    if (IsInOwnList(options_, hard_state_) && EnsembleToJoin().IsNone()) {
      const std::string doubt = choice_.DescribeDoubt(options_, now_ms_);
      return "waiting to be admitted: " +
             (doubt.empty() ? "no ensemble that fits its list has answered; to "
                              "join another, use --join instead of --founders"
                            : doubt);
    }
    return absl::StrCat("waiting to be admitted",
                        joining->last_refusal.reason.empty() ? "" : ": ",
                        joining->last_refusal.reason);
  }
  return "";
}

void Core::Dispatch(const Envelope& envelope) {
  const auto founder = [this] {
    return Founder(*this, *this, std::get_if<Founding>(&role_));
  };
  const auto to_leader = [&](const auto& message) {
    if (auto* leader = std::get_if<Leader>(&role_)) {
      Leadership(*this, *this, *leader).Handle(envelope, message);
    }
  };
  std::visit(
      Overloaded{
          [&](const PreVote& m) { OnPreVote(envelope, m); },
          [&](const PreVoteReply& m) { OnPreVoteReply(envelope, m); },
          [&](const Vote& m) { OnVote(envelope, m); },
          [&](const VoteReply& m) { OnVoteReply(envelope, m); },
          [&](const TransferNow& m) { OnTransferNow(envelope, m); },
          [&](const HistoryRequest& m) { OnHistoryRequest(envelope, m); },
          [&](const HistoryReply& m) { to_leader(m); },
          [&](const Proposals& m) { OnProposals(envelope, m); },
          [&](const Ack& m) { to_leader(m); },
          [&](const Heartbeat& m) { OnHeartbeat(envelope, m); },
          [&](const HeartbeatAck& m) { to_leader(m); },
          [&](const StaleEpoch& m) { to_leader(m); },
          [&](const SnapshotChunk& m) { OnSnapshotChunk(envelope, m); },
          [&](const SnapshotAck& m) { to_leader(m); },
          [&](const ReadRequest& m) { to_leader(m); },
          [&](const ReadReply& m) { OnReadReply(envelope, m); },
          [&](const FoundingConfirm& m) {
            founder().OnConfirm(envelope, m);
            if (AwaitsFirstElection(*this)) election_at_ms_ = now_ms_;
          },
          [&](const Founded& m) { founder().OnFounded(envelope, m); },
          [&](const FoundingVeto& m) { founder().OnVeto(envelope, m); },
          [&](const JoinRequest& m) { OnJoinRequest(envelope, m); },
          [&](const JoinReply& m) {
            if (auto* joining = std::get_if<Joining>(&role_)) {
              Joiner(*this, *this, *joining).OnReply(envelope, m);
            }
          },
          [&](const Refused& m) { OnRefused(envelope, m); },
      },
      envelope.message);
}

void Core::OnJoinRequest(const Envelope& envelope, const JoinRequest& request) {
  const Incarnation incarnation = envelope.from.incarnation;
  if (IsUnsafe()) {
    Count(Rule::kEnsembleId, envelope.from.id, UnsafeEnsembleRefusal().reason);
    return Send(envelope,
                JoinReply{incarnation, false, "", UnsafeEnsembleRefusal()});
  }
  if (SettledAway(envelope.from.id) && !envelope.ensemble.IsNone()) {
    return Refuse(envelope, RefuseRemoved(configuration(), envelope.from.id,
                                          envelope.from_address));
  }
  if (auto* leader = std::get_if<Leader>(&role_)) {
    Send(envelope,
         JoinHandler(*this, *this, *leader).Answer(envelope, request.profile));
    return;
  }
  const auto* follower = std::get_if<Follower>(&role_);
  if (follower == nullptr) return;
  Send(envelope, JoinReply{incarnation, false, follower->leader_address, {}});
}

// What others refuse of us. Two refusals are final: we were removed, or our
// data directory is not the one that was admitted.
void Core::OnRefused(const Envelope& envelope, const Refused& refused) {
  Emit({EventKind::kRefusedByPeer, envelope.from.id, refused.refusal.rule, 0,
        Zxid(), refused.refusal.reason});
  if (hard_state_.ensemble.IsNone() ||
      envelope.ensemble != hard_state_.ensemble) {
    return;
  }
  if (refused.conflict != Conflict::kNone) {
    ConflictHandler(*this, *this, conflicts_).OnNotice(envelope, refused);
  } else if (NeedsNewId(refused.refusal)) {
    Stop(refused.refusal);
  } else if (refused.refusal.rule == Rule::kOrderlyExit) {
    hard_state_.removed = true;
    SaveHardState();
    Stop(refused.refusal);
  } else if (refused.refusal.rule == Rule::kIncarnation &&
             !Holds(refused.acknowledged)) {
    // Only the leader that refused it knows what it had acknowledged: the next
    // one would count its votes and acks again.
    StopDurably(StopCause::kLostWrites, refused.refusal.reason);
  }
}

// Then the refusal meant another disk, which was here before; or it is late,
// and another leader has brought what was missing.
bool Core::Holds(Zxid acknowledged) const {
  return !acknowledged.IsNone() &&
         (acknowledged <= commit_ || log_.Contains(acknowledged));
}

void Core::ConfigurationChanged() {
  if (auto* leader = std::get_if<Leader>(&role_)) {
    Leadership(*this, *this, *leader).OnConfiguration();
  }
}

void Core::Tick(int64_t elapsed_ms) {
  if (IsStopped()) return;
  now_ms_ += std::max<int64_t>(elapsed_ms, 0);
  AdaptTimeout();
  ProbeDisk();
  if (now_ms_ >= store_commit_at_ms_) StoreCommit();
  placement_.Tick(*this, *this);
  ConflictHandler(*this, *this, conflicts_).Tick(elapsed_ms);
  successor_check_.Tick(*this, *this);
  if (auto* founding = std::get_if<Founding>(&role_)) {
    Founder(*this, *this, founding).Tick();
  } else if (auto* joining = std::get_if<Joining>(&role_)) {
    Joiner(*this, *this, *joining).Tick();
  } else if (auto* leader = std::get_if<Leader>(&role_)) {
    Leadership(*this, *this, *leader).Tick();
  } else {
    if (auto* follower = std::get_if<Follower>(&role_)) TickReads(*follower);
    if (now_ms_ >= election_at_ms_) CampaignOrAsk();
  }
}

void Core::Persisted(uint64_t persist_id) {
  if (IsStopped()) return;
  std::vector<Envelope> released = persists_.Complete(persist_id);
  output_.messages.insert(output_.messages.end(),
                          std::make_move_iterator(released.begin()),
                          std::make_move_iterator(released.end()));
  if (auto* follower = std::get_if<Follower>(&role_)) {
    SendAck();
    TakeOffer(*follower);
  }
  CountOwnVote();
  if (auto* leader = std::get_if<Leader>(&role_)) {
    Leadership(*this, *this, *leader).AdvanceCommit();
  }
}

void Core::StorageFailed(const std::string& what) {
  if (IsStopped() || !On(Guard::kRule21BadStorage)) return;
  Stop({Rule::kBadStorage,
        absl::StrCat("storage failed: ", what,
                     "; repair the disk, then restart or replace the member"),
        {},
        {}});
}

Output Core::TakeOutput() {
  if (auto* leader = std::get_if<Leader>(&role_)) {
    Leadership(*this, *this, *leader).Flush();
  } else if (auto* follower = std::get_if<Follower>(&role_)) {
    ForwardReads(*follower);
  }
  HandOutCommitted();
  TrimLog();
  FinishPersist();
  return std::exchange(output_, Output());
}

// The ensemble id and an installed snapshot must be durable first, and until
// then no record is. An UNSAFE member rolls back to what its disk has.
bool Core::MayRunAheadOfDisk() const {
  return !durable().IsNone() && !IsUnsafe();
}

uint64_t Core::UnsyncedBytes() const {
  return log_.Contains(durable()) ? log_.BytesAfter(durable())
                                  : log_.size_bytes();
}

// A committed record is durable on a quorum, with or without this member.
void Core::HandOutCommitted() {
  const Zxid limit =
      MayRunAheadOfDisk() ? commit_ : std::min(commit_, durable());
  if (applied_ >= limit) return;
  log_.CopyUpTo(applied_, limit, output_.committed);
  if (!output_.committed.empty()) applied_ = output_.committed.back().zxid;
}

// A sync for each commit would double the cost of a write. So the commit point
// is stored now and then, and no message waits for it.
void Core::StoreCommit() {
  const Zxid known = std::min(commit_, durable());
  if (IsStopped() || known <= hard_state_.committed ||
      history_.At(commit_).configuration->format() == 0) {
    return;
  }
  store_commit_at_ms_ = now_ms_ + options_.election_ms;
  hard_state_.format = kLifeCycleFormat;
  if (!On(Guard::kStoreCommit)) return;
  hard_state_.committed = known;
  output_.hard_state = hard_state_;
}

void Core::SaveHardState() {
  output_.hard_state = hard_state_;
  has_promise_ = true;
}

bool Core::PromisePending() const {
  return has_promise_ || !output_.snapshot_chunks.empty() ||
         output_.install_snapshot.has_value();
}

void Core::FinishPersist() {
  const bool promise = PromisePending();
  has_promise_ = false;
  if (!promise && !output_.hard_state.has_value() &&
      !output_.truncate_after.has_value() && output_.append.empty()) {
    QUORATE_CHECK(held_.empty());
    return;
  }
  output_.persist_id = next_persist_id_++;
  last_persist_ms_ = now_ms_;
  persists_.Add({output_.persist_id, log_.last(), promise,
                 hard_state_.accepted_epoch, now_ms_,
                 std::exchange(held_, {})});
}

// Only a write measures a disk. In a quiet ensemble, rule 12 would judge a
// learner by an old reading, and rule 15 would count on a voter whose disk
// hangs. The write promises nothing, so no message waits for it.
void Core::ProbeDisk() {
  if (leader().IsNone() || persists_.oldest_ms().has_value() ||
      now_ms_ - last_persist_ms_ < kDiskProbeMs) {
    return;
  }
  const bool is_only_voter = MayCampaign() && Effective().voters().size() == 1;
  if (!is_only_voter || fsync_ms_ > configuration().limits().max_fsync_ms)
    output_.hard_state = hard_state_;
}

bool Core::IsDiskStalled() const {
  return now_ms_ - persists_.oldest_ms().value_or(now_ms_) >
         options_.disk_stall_ms;
}

bool Core::IsDiskHung() const {
  return IsDiskStalled() &&
         now_ms_ - *persists_.oldest_ms() >
             std::min(kMostSyncsPerWrite * fsync_ms_,
                      kMostStallsPerWrite * options_.disk_stall_ms);
}

void Core::ReportMemory(MemberId member, uint64_t max_tree_bytes,
                        uint64_t tree_bytes) {
  auto* leader = std::get_if<Leader>(&role_);
  if (leader == nullptr) return;
  leader->tree_bytes = tree_bytes;
  if (member == key().id) leader->own_max_tree_bytes = max_tree_bytes;
  const auto peer = leader->peers.find(member);
  if (peer != leader->peers.end()) peer->second.max_tree_bytes = max_tree_bytes;
}

// The driver cannot report a sync that never ends.
int64_t Core::FsyncMs() const {
  if (!IsDiskStalled()) return fsync_ms_;
  return std::max(fsync_ms_, now_ms_ - *persists_.oldest_ms());
}

void Core::Stop(Refusal why) {
  BecomeFollower(MemberId(), "");  // answers whatever reads still wait
  Count(why.rule, MemberId(), "");
  Emit({EventKind::kStopped, MemberId(), why.rule, 0, Zxid(), why.reason});
  role_ = Stopped{std::move(why)};
}

void Core::StopDurably(StopCause cause, const std::string& reason) {
  StoreCommit();
  hard_state_.stop_cause = cause;
  hard_state_.refusal = reason.empty() ? "it was refused" : reason;
  if (hard_state_.refusal.size() > kMaxRefusalBytes) {
    hard_state_.refusal.resize(kMaxRefusalBytes);
  }
  SaveHardState();
  Stop(StoredRefusal(hard_state_));
}

Envelope Core::MakeEnvelope(MemberId id, const std::string& address,
                            Message message) const {
  Envelope envelope = {
      hard_state_.ensemble, key(), options_.address, id, address,
      std::move(message)};
  if (const auto* leader = std::get_if<Leader>(&role_)) {
    envelope.stamp = leader->stamp;
  } else if (const auto* follower = std::get_if<Follower>(&role_)) {
    envelope.stamp = follower->stamp;
  }
  const Member* to = configuration().Find(id);
  if (to != nullptr && configuration().format() != 0) {
    envelope.to_first_id = to->FirstId();
    envelope.to_displaced = to->displaced;
  }
  return envelope;
}

void Core::Send(const Envelope& to, Message message) {
  SendTo(to.from.id, to.from_address, std::move(message));
}

void Core::SendTo(MemberId id, const std::string& address, Message message) {
  output_.messages.push_back(MakeEnvelope(id, address, std::move(message)));
}

void Core::SendDurably(MemberId id, const std::string& address,
                       Message message) {
  Envelope envelope = MakeEnvelope(id, address, std::move(message));
  if (PromisePending() && On(Guard::kSyncBeforeVote)) {
    PersistQueue::HoldNewest(held_, std::move(envelope));
  } else if (!On(Guard::kSyncBeforeVote) || !persists_.Hold(envelope)) {
    output_.messages.push_back(std::move(envelope));
  }
}

void Core::Refuse(const Envelope& envelope, Refusal refusal) {
  Count(refusal.rule, envelope.from.id, refusal.reason);
  Send(envelope, Refused{std::move(refusal), Zxid()});
}

void Core::Count(Rule rule, MemberId peer, const std::string& reason) {
  ++refusals_[static_cast<size_t>(rule)];
  Emit({EventKind::kRefused, peer, rule, 0, Zxid(), reason});
}

void Core::CountRefusedChange(Rule rule) {
  ++refusals_[static_cast<size_t>(rule)];
  Emit({EventKind::kChangeRefused, MemberId(), rule, configuration().version(),
        Zxid()});
}

// Call it before the record is appended.
void Core::NoteEpoch(const Record& record) {
  // UNSAFE histories may be rolled back, so they are not compared.
  if (record.kind != RecordKind::kNewLeader || IsUnsafe() ||
      record.zxid.epoch() == log_.last().epoch()) {
    return;
  }
  epochs_.Append({record.zxid.epoch(), record.stamp, log_.last()});
}

void Core::AppendToLog(Record record) {
  NoteEpoch(record);
  const Zxid zxid = record.zxid;
  const ConfigurationPtr configuration = record.configuration;
  output_.append.push_back(record);
  log_.Append(std::move(record));
  if (configuration == nullptr) return;
  history_.Append(zxid, configuration);
  Emit({EventKind::kConfiguration, MemberId(), Rule::kNone,
        configuration->version(), zxid});
  ConfigurationChanged();
}

void Core::TruncateLog(Zxid zxid) {
  if (zxid < commit_ && IsUnsafe()) RollBack();
  QUORATE_CHECK(zxid >= commit_);
  log_.TruncateAfter(zxid);
  epochs_.TruncateAfter(zxid);
  persists_.LogTruncated(zxid);
  while (!output_.append.empty() && output_.append.back().zxid > zxid) {
    output_.append.pop_back();
  }
  output_.truncate_after =
      std::min(zxid, output_.truncate_after.value_or(zxid));
  if (history_.Newest().zxid <= zxid || !On(Guard::kConfigurationTruncation)) {
    return;
  }
  history_.TruncateAfter(zxid);
  Emit({EventKind::kConfigurationTakenBack, MemberId(), Rule::kNone,
        configuration().version(), zxid});
  ConfigurationChanged();
}

void Core::InstallSnapshot(const SnapshotMeta& meta) {
  output_.install_snapshot = meta;
  log_.Reset(meta.zxid);
  persists_.LogReset();
  output_.append.clear();
  output_.truncate_after.reset();
  snapshot_ = meta;
  epochs_ = meta.epochs;
  commit_ = applied_ = meta.zxid;
  if (!On(Guard::kSnapshotConfiguration)) return;
  history_.Reset(meta.configuration_zxid, meta.configuration);
  Emit({EventKind::kConfiguration, MemberId(), Rule::kNone,
        configuration().version(), meta.configuration_zxid});
  ConfigurationChanged();
}

ConfigurationHistory::Entry Core::ConfigurationAt(Zxid zxid) const {
  ConfigurationHistory::Entry entry = history_.At(zxid);
  // A list is in no record, but a snapshot must name one.
  if (IsUnsafe()) entry.zxid = kFoundingZxid;
  return entry;
}

SnapshotMeta Core::DescribeSnapshot(Zxid zxid) const {
  const ConfigurationHistory::Entry entry = ConfigurationAt(zxid);
  SnapshotMeta meta = {zxid, entry.configuration, entry.zxid, 0};
  if (entry.configuration->format() != 0) {
    meta.epochs = epochs_;
    meta.epochs.TruncateAfter(zxid);
  }
  return meta;
}

// Rule 10: the newest configuration counts, committed or not.
const Configuration& Core::Effective() const {
  if (On(Guard::kRule10EffectiveOnAppend)) return configuration();
  return *history_.At(commit_).configuration;
}

// A voter that is being removed must still be able to win while the
// configuration without it is not known to be committed: it may be the only one
// that has it (Ongaro's thesis, section 4.2.2).
bool Core::MayCampaign() const {
  if (Effective().IsVoter(key())) return true;
  const auto& entries = history_.entries();
  return entries.size() >= 2 && entries.back().zxid > commit_ &&
         entries[entries.size() - 2].configuration->IsVoter(key());
}

// Removed, and the configuration without it has committed something of its own
// (rule 18): from here on nobody needs its vote.
bool Core::SettledAway(MemberId id) const {
  const ConfigurationHistory::Entry& committed = history_.At(commit_);
  return committed.configuration->WasRemoved(id) && committed.zxid < commit_ &&
         !committed.configuration->IsJoint();
}

absl::string_view Core::RoleName() const {
  return std::visit(
      Overloaded{
          [](const Joining&) -> absl::string_view { return "joining"; },
          [](const Founding&) -> absl::string_view { return "founding"; },
          [this](const Follower&) -> absl::string_view {
            return MayCampaign() ? "follower" : "learner";
          },
          [](const Candidate&) -> absl::string_view { return "candidate"; },
          [](const Leader&) -> absl::string_view { return "leader"; },
          [](const Stopped&) -> absl::string_view { return "stopped"; },
      },
      role_);
}

MemberId Core::leader() const {
  if (IsLeader()) return hard_state_.member;
  const auto* follower = std::get_if<Follower>(&role_);
  return follower != nullptr ? follower->leader : MemberId();
}

Profile Core::profile() const {
  return {kLifeCycleFormat, FirstIdOf(hard_state_),
          Founder::FoundersHash(*this), options_.is_observer};
}

bool Core::IsStoppedInConflict() const {
  return IsStopped() && !hard_state_.refusal.empty() &&
         hard_state_.stop_cause != StopCause::kLostWrites;
}

std::string Core::DescribeConflict(Conflict conflict) const {
  const bool gave_way = hard_state_.stop_cause == StopCause::kGaveWay;
  if (IsStoppedInConflict()) {
    return gave_way == (conflict == Conflict::kEnsemble) ? hard_state_.refusal
                                                         : "";
  }
  return conflicts_.RecentSighting(conflict, now_ms_);
}

const Refusal* Core::stop_reason() const {
  const auto* stopped = std::get_if<Stopped>(&role_);
  return stopped != nullptr ? &stopped->why : nullptr;
}

}  // namespace quorate::consensus
