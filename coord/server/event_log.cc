#include "coord/server/event_log.h"

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "coord/base/zxid.h"
#include "coord/consensus/membership/admission.h"
#include "coord/consensus/membership/rule.h"
#include "coord/consensus/state/output.h"
#include "coord/runtime/logger.h"
#include "coord/runtime/rate_limiter.h"

namespace quorate::server {
namespace {

using consensus::Event;
using consensus::EventKind;

// Of what a peer can cause at will, and of what goes on until a person helps.
constexpr int64_t kRefusalPeriodUs = 60'000'000;
// Of a text that a peer has sent.
constexpr size_t kMaxReasonBytes = 2000;

void WriteElectionTimeout(Logger& logger, const Event& event) {
  if (event.peer.IsNone()) {
    return logger.Log(LogLevel::kInfo, "election timeout lowered",
                      {{"timeout_ms", event.number}});
  }
  logger.Log(LogLevel::kWarn, "election timeout raised",
             {{"timeout_ms", event.number},
              {"peer", event.peer.value},
              {"why", "the peer seemed to have failed, but was only slow"},
              {"advice", "check the hosts and the network for overload"}});
}

void WriteLinkStuck(Logger& logger, const Event& event) {
  logger.Log(LogLevel::kWarn, "a peer receives no records",
             {{"peer", event.peer.value},
              {"why", consensus::kStuckLinkCause},
              {"advice", "it counts as down until a record arrives"}});
}

void WriteStopped(Logger& logger, const Event& event) {
  logger.Log(LogLevel::kError, "stopped by a rule",
             {{"rule", static_cast<int>(event.rule)},
              {"name", RuleName(event.rule)},
              {"why", event.reason}});
}

}  // namespace

EventLog::EventLog(Logger& logger, std::function<int64_t()> clock)
    : logger_(logger),
      clock_(std::move(clock)),
      refusals_(kRefusalPeriodUs),
      joining_(kRefusalPeriodUs) {}

void EventLog::Write(const std::vector<Event>& events) {
  for (const Event& event : events) WriteOne(event);
}

void EventLog::WriteJoining(const consensus::Options& options,
                            const std::string& caller) {
  if (!caller.empty() && joining_.Admit(1, clock_())) {
    logger_.Log(LogLevel::kWarn, "not joining the ensemble that calls",
                {{"why", caller.substr(0, kMaxReasonBytes)}});
  }
  if (!joining_.Admit(0, clock_())) return;
  std::set<std::string> asked(options.seeds.begin(), options.seeds.end());
  if (options.manifest) {
    for (const auto& entry : options.manifest->founders)
      asked.insert(entry.address);
  }
  asked.erase(options.address);
  logger_.Log(LogLevel::kWarn, "waiting to be admitted",
              {{"asked", absl::StrJoin(asked, ",")},
               {"rules", consensus::kWhyNewcomersWait},
               {"advice",
                absl::StrCat("one of these must run and belong to the "
                             "ensemble; if none does, correct ",
                             options.manifest ? "the addresses" : "--join")}});
}

void EventLog::WriteOne(const Event& event) {
  counts_[static_cast<size_t>(event.kind)].fetch_add(1,
                                                     std::memory_order_relaxed);
  const uint64_t peer = event.peer.value;
  switch (event.kind) {
    case EventKind::kCampaign:
      logger_.Log(LogLevel::kInfo, "campaign", {{"epoch", event.number}});
      return;
    case EventKind::kBecameLeader:
      EndElection();
      logger_.Log(LogLevel::kInfo, "became leader", {{"epoch", event.number}});
      return;
    case EventKind::kBecameFollower:
      if (event.peer.IsNone()) return WriteNoLeader(event);
      EndElection();
      logger_.Log(LogLevel::kInfo, "became follower",
                  {{"epoch", event.number}, {"leader", peer}});
      return;
    case EventKind::kConfiguration:
      logger_.Log(LogLevel::kInfo, "configuration",
                  {{"version", event.number},
                   {"members", event.configuration->Describe()}});
      return;
    case EventKind::kConfigurationTakenBack:
      logger_.Log(LogLevel::kWarn, "configuration rolled back",
                  {{"version", event.number}});
      return;
    case EventKind::kSyncDiff:
      return WriteSync(event, "DIFF");
    case EventKind::kSyncTrunc:
      return WriteSync(event, "TRUNC");
    case EventKind::kSyncSnapshot:
      return WriteSync(event, "SNAP");
    case EventKind::kRefused:
    case EventKind::kRefusedByPeer:
    case EventKind::kFoundingWaits:
    case EventKind::kChangeRefused:
    case EventKind::kAutoWaits:
      return WriteRefusal(event);
    case EventKind::kChangeAccepted:
      logger_.Log(LogLevel::kInfo, "membership change accepted",
                  {{"version", event.number}});
      return;
    case EventKind::kAutoPromote:
      return WriteAutomatic(event, "promoting a learner automatically");
    case EventKind::kAutoRemove:
      return WriteAutomatic(event, "removing a dead voter automatically");
    case EventKind::kFounded:
      return logger_.Log(LogLevel::kInfo, "ensemble founded");
    case EventKind::kHasNewestCopy:
      return logger_.Log(LogLevel::kInfo, "this founder has the newest data");
    case EventKind::kAdmitted:
      return logger_.Log(LogLevel::kInfo, "admitted to the ensemble");
    case EventKind::kTransfer:
      logger_.Log(LogLevel::kInfo, "handing leadership over", {{"to", peer}});
      return;
    case EventKind::kFreshEpoch:
      logger_.Log(LogLevel::kInfo, "moving to a fresh epoch",
                  {{"from_epoch", event.number}});
      return;
    case EventKind::kElectionTimeout:
      return WriteElectionTimeout(logger_, event);
    case EventKind::kLinkStuck:
      return WriteLinkStuck(logger_, event);
    case EventKind::kStopped:
      return WriteStopped(logger_, event);
  }
}

void EventLog::EndElection() {
  if (std::exchange(no_leader_logged_us_, std::nullopt))
    elections_.Observe(static_cast<uint64_t>(clock_() - election_since_us_));
}

// Every failed campaign repeats this event.
void EventLog::WriteNoLeader(const Event& event) {
  const int64_t now_us = clock_();
  if (no_leader_logged_us_ &&
      now_us - *no_leader_logged_us_ < kRefusalPeriodUs) {
    return;
  }
  if (!no_leader_logged_us_) election_since_us_ = now_us;
  no_leader_logged_us_ = now_us;
  logger_.Log(LogLevel::kInfo, "no leader known", {{"epoch", event.number}});
}

void EventLog::WriteSync(const Event& event, const char* by) {
  logger_.Log(
      LogLevel::kInfo, "synchronising a member",
      {{"peer", event.peer.value}, {"by", by}, {"zxid", ToString(event.zxid)}});
}

void EventLog::WriteAutomatic(const Event& event, const char* what) {
  // As people give it to member change-state.
  logger_.Log(LogLevel::kWarn, what,
              {{"member", event.peer.value},
               {"change_id", absl::StrFormat("%016x", event.number)}});
}

void EventLog::WriteRefusal(const Event& event) {
  // Kind and rule stand above any id that people give. A peer's reason does not
  // count: each of its messages could have another one.
  const uint64_t key = (static_cast<uint64_t>(event.kind) << 56) ^
                       (static_cast<uint64_t>(event.rule) << 48) ^
                       event.peer.value;
  const std::optional<uint64_t> left_out = refusals_.Admit(key, clock_());
  if (!left_out) return;
  const int rule = static_cast<int>(event.rule);
  const std::string why = event.reason.substr(0, kMaxReasonBytes);
  switch (event.kind) {
    case EventKind::kChangeRefused:
      logger_.Log(LogLevel::kWarn, "membership change refused",
                  {{"rule", rule},
                   {"name", RuleName(event.rule)},
                   {"more", *left_out}});
      return;
    case EventKind::kFoundingWaits:
      logger_.Log(LogLevel::kWarn,
                  !event.holds_back ? "waiting for other founders"
                                    : "not founding an ensemble",
                  {{"why", why}, {"rules", consensus::kWhyNewcomersWait}});
      return;
    case EventKind::kAutoWaits:
      logger_.Log(event.rule == consensus::Rule::kObservedStability
                      ? LogLevel::kInfo
                      : LogLevel::kWarn,
                  "an automatic membership change is waiting",
                  {{"member", event.peer.value},
                   {"rule", rule},
                   {"name", RuleName(event.rule)},
                   {"why", why}});
      return;
    default: {
      const bool is_ours = event.kind == EventKind::kRefused;
      // In every join, the leader's first messages precede the admission.
      const bool is_normal =
          is_ours && event.rule == consensus::Rule::kNoSelfStart;
      logger_.Log(is_normal ? LogLevel::kDebug : LogLevel::kWarn,
                  is_ours ? "refused a message" : "a peer refuses this member",
                  {{"rule", rule},
                   {"name", RuleName(event.rule)},
                   {"peer", event.peer.value},
                   {"why", why},
                   {"more", *left_out}});
    }
  }
}

}  // namespace quorate::server
