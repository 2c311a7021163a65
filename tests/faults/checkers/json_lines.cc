#include "tests/faults/checkers/json_lines.h"

#include <string>

#include "absl/strings/str_cat.h"
#include "coord/client/types.h"
#include "nlohmann/json.hpp"
#include "tests/faults/checkers/broker_log.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/commands.h"
#include "tests/faults/checkers/controllers.h"
#include "tests/faults/checkers/effects.h"
#include "tests/faults/checkers/ephemerals.h"
#include "tests/faults/checkers/fenced_lock.h"
#include "tests/faults/checkers/group_offsets.h"
#include "tests/faults/checkers/in_sync.h"
#include "tests/faults/checkers/membership.h"
#include "tests/faults/checkers/multi.h"
#include "tests/faults/checkers/never_back.h"
#include "tests/faults/checkers/registers.h"
#include "tests/faults/checkers/sequential_names.h"
#include "tests/faults/checkers/watched_reads.h"
#include "tests/faults/checkers/watches.h"

// The fields by their names, and enums by the words for their values.
#define FIELDS NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT
#define WORDS NLOHMANN_JSON_SERIALIZE_ENUM

namespace quorate::client {

WORDS(EventType, {{EventType::kCreated, "created"},
                  {EventType::kDeleted, "deleted"},
                  {EventType::kDataChanged, "data_changed"},
                  {EventType::kChildrenChanged, "children_changed"},
                  {EventType::kGap, "gap"}})
WORDS(WatchKind, {{WatchKind::kData, "data"},
                  {WatchKind::kChild, "child"},
                  {WatchKind::kPersistent, "persistent"},
                  {WatchKind::kRecursive, "recursive"}})

}  // namespace quorate::client

namespace quorate::faults {

WORDS(Outcome, {{Outcome::kUnknown, "unknown"},
                {Outcome::kOk, "ok"},
                {Outcome::kFailed, "failed"}})
FIELDS(Call, client, called, returned, outcome, member)

WORDS(RegisterAction, {{RegisterAction::kRead, "read"},
                       {RegisterAction::kCreate, "create"},
                       {RegisterAction::kSet, "set"},
                       {RegisterAction::kDelete, "delete"}})
WORDS(RegisterAnswer, {{RegisterAnswer::kDone, "done"},
                       {RegisterAnswer::kNoNode, "NoNode"},
                       {RegisterAnswer::kNodeExists, "NodeExists"},
                       {RegisterAnswer::kBadVersion, "BadVersion"}})
FIELDS(RegisterOperation, call, path, action, expected_version, value, answer,
       version)
FIELDS(MultiOperation, call, group, writes, values)
FIELDS(SequentialCreate, call, asked, given)
FIELDS(SequentialListing, call, parent, names)

WORDS(EphemeralAction, {{EphemeralAction::kCreate, "create"},
                        {EphemeralAction::kDelete, "delete"},
                        {EphemeralAction::kLook, "look"}})
FIELDS(EphemeralOperation, call, action, path, session)
FIELDS(EphemeralSession, id, timeout, alive, silent, closed)
FIELDS(Unrest, from, to)
FIELDS(LockHold, call, lock, token, held)
FIELDS(LockUse, lock, number, token, accepted, call)
FIELDS(LockListing, call, lock, zxid)
FIELDS(WatchedChange, call, path, type, zxid)
FIELDS(WatchedRead, call, session, version, events)
FIELDS(WatchSet, call, watch, path, kind)
FIELDS(WatchNews, watch, is_answer, type, path, zxid, received)

WORDS(SeenAction, {{SeenAction::kRead, "read"},
                   {SeenAction::kWrite, "write"},
                   {SeenAction::kDelete, "delete"}})
FIELDS(SeenOperation, call, action, path, zxid)

WORDS(MessageEnd, {{MessageEnd::kOpen, "open"},
                   {MessageEnd::kAcknowledged, "acknowledged"},
                   {MessageEnd::kDeadLettered, "dead_lettered"},
                   {MessageEnd::kNeither, "neither"}})
FIELDS(SentMessage, producer, message, topic, partition, end, offset, call)
FIELDS(PartitionEnd, call, topic, partition, offset)
FIELDS(ReadMessage, topic, partition, offset, message)
FIELDS(ControllerClaim, broker, epoch)
FIELDS(ControllerPoll, call, claims)
FIELDS(InSyncSet, asked_broker, topic, partition, replicas, in_sync)
FIELDS(Effect, message, call)
FIELDS(DeadMessage, message, attempts, replays, replayed)

WORDS(GroupAction, {{GroupAction::kPoll, "poll"},
                    {GroupAction::kCommit, "commit"},
                    {GroupAction::kLook, "look"}})
FIELDS(GroupOperation, call, action, topic, partition, offset, next, processed)
FIELDS(LeaderSighting, call, ensemble, member, epoch, version, voters, outgoing,
       learners, removed)
FIELDS(DoneChange, call, ensemble, epoch, version, removed)
FIELDS(AcknowledgedWrite, call, ensemble, zxid)
// The lines are in the files of each command.
FIELDS(CommandRun, number, arguments, started, signalled, ended, exit_code,
       last_error)
FIELDS(FaultPeriod, from, to, spares_majority, isolates_broker,
       restarts_all_brokers)

namespace {

// Calls `take(name, list)` for each list of a history.
template <typename History, typename Take>
void ForEachList(History& history, Take take) {
  if constexpr (requires { history.operations; }) {
    take("operation", history.operations);
  }
  if constexpr (requires { history.creates; }) {
    take("create", history.creates);
    take("listing", history.listings);
  }
  if constexpr (requires { history.sessions; }) {
    take("session", history.sessions);
    take("unrest", history.unrest);
  }
  if constexpr (requires { history.holds; }) {
    take("hold", history.holds);
    take("use", history.uses);
    take("listing", history.listings);
  }
  if constexpr (requires { history.news; }) {
    take("change", history.changes);
    take("watch", history.watches);
    take("news", history.news);
  }
  if constexpr (requires { history.sent; }) {
    take("sent", history.sent);
    take("seen", history.seen);
    take("log", history.log);
    take("letter", history.letters);
    take("end", history.ends);
    take("controllers", history.controllers);
    take("in_sync_set", history.in_sync_sets);
  }
  if constexpr (requires { history.effects; }) {
    take("effect", history.effects);
    take("log", history.log);
  }
  if constexpr (requires { history.faults; }) take("fault", history.faults);
  if constexpr (requires { history.leaders; }) {
    take("leader", history.leaders);
    take("change", history.changes);
    take("write", history.writes);
  }
}

}  // namespace

template <typename History>
std::string ToJson(const History& history) {
  std::string text;
  ForEachList(history, [&](const char* name, const auto& list) {
    for (const auto& each : list) {
      nlohmann::json line;
      line[name] = each;
      // What is no UTF-8 is replaced.
      absl::StrAppend(
          &text,
          line.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace),
          "\n");
    }
  });
  return text;
}

#define HISTORY(History) template std::string ToJson(const History&);

HISTORY(RegisterHistory)
HISTORY(MultiHistory)
HISTORY(SequentialHistory)
HISTORY(EphemeralHistory)
HISTORY(LockHistory)
HISTORY(WatchHistory)
HISTORY(WatchedReadHistory)
HISTORY(SeenHistory)
HISTORY(BrokerHistory)
HISTORY(EffectHistory)
HISTORY(GroupHistory)
HISTORY(MembershipHistory)
HISTORY(CommandHistory)

}  // namespace quorate::faults
