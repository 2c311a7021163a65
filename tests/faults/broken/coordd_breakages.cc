// What is wrong with coordd_broken. README.md tells how it gets in.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "absl/types/span.h"
#include "coord/base/zxid.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/replica/client_message.h"
#include "coord/replica/peer_message.h"
#include "coord/replica/reads/read_batches.h"
#include "coord/replica/watches/watch_history.h"
#include "coord/replica/writes/proposer.h"
#include "coord/storage/member_storage.h"
#include "coord/tree/event.h"
#include "coord/tree/reads.h"
#include "coord/tree/session_id.h"
#include "coord/tree/stat.h"
#include "coord/tree/tree.h"
#include "coord/tree/txn/outstanding.h"
#include "coord/tree/txn/request.h"
#include "coord/tree/watches.h"
#include "tests/faults/broken/breakage.h"
#include "tests/faults/broken/replace.h"

namespace quorate::faults {
namespace {

enum : int {
  kStaleReads,
  kEarlyAcks,
  kLostWatches,
  kDoubleWrites,
  kNoFencing,
  kOldReads,
  kLastingEphemerals,
  kOneStepChanges,
  kSilentChanges,
};

const int chosen = ChosenBreakage(
    {"stale-reads", "early-acks", "lost-watches", "double-writes", "no-fencing",
     "old-reads", "lasting-ephemerals", "one-step-changes", "silent-changes"});

using MissedEvents = std::optional<std::vector<tree::TreeEvent>>;
using Firings = std::vector<tree::WatchFiring>;
using MaybeConfiguration = absl::StatusOr<consensus::Configuration>;

}  // namespace

QUORATE_REPLACE("_ZN7quorate7replica11ReadBatches4JoinENS0_12ConnectionIdE",
                uint64_t, RealJoin, BrokenJoin, replica::ReadBatches*,
                replica::ConnectionId);
QUORATE_REPLACE("_ZN7quorate7storage13MemberStorage4SyncEv", absl::Status,
                RealSync, BrokenSync, storage::MemberStorage*);
QUORATE_REPLACE(
    "_ZN7quorate7replica12WatchHistory5AfterENS_9consensus4ZxidE" QUORATE_ABSL
    "11string_viewENS_4tree9WatchKindE",
    MissedEvents, RealAfter, BrokenAfter, replica::WatchHistory*,
    consensus::Zxid, absl::string_view, tree::WatchKind);
QUORATE_REPLACE("_ZN7quorate7replica8Proposer4TakeERNS0_16ForwardedRequestEl",
                replica::Verdict, RealTake, BrokenTake, replica::Proposer*,
                replica::ForwardedRequest&, int64_t);
QUORATE_REPLACE(
    "_ZN7quorate4tree11Outstanding7PrepareENS_9consensus4ZxidERKNS0_7RequestE",
    tree::Prepared, RealPrepare, BrokenPrepare, tree::Outstanding*,
    consensus::Zxid, const tree::Request&);
QUORATE_REPLACE("_ZNK7quorate4tree5Reads6ExistsE" QUORATE_ABSL
                "11string_viewEb",
                absl::StatusOr<tree::Stat>, RealExists, BrokenExists,
                const tree::Reads*, absl::string_view, bool);
QUORATE_REPLACE("_ZNK7quorate4tree4Tree12EphemeralsOfB5cxx11ENS0_9SessionIdE",
                const tree::Tree::PathSet*, RealEphemeralsOf,
                BrokenEphemeralsOf, const tree::Tree*, tree::SessionId);
QUORATE_REPLACE(
    "_ZNK7quorate9consensus13Configuration5EnterERKNS0_16MembershipChangeE",
    MaybeConfiguration, RealEnter, BrokenEnter, const consensus::Configuration*,
    const consensus::MembershipChange&);
QUORATE_REPLACE("_ZN7quorate4tree7Watches4FireE" QUORATE_ABSL
                "4SpanIKNS0_9TreeEventEEE",
                Firings, RealFire, BrokenFire, tree::Watches*,
                absl::Span<const tree::TreeEvent>);

// Linearizable reads are answered at once, from whatever this member has.
uint64_t BrokenJoin(replica::ReadBatches* reads, replica::ConnectionId id) {
  constexpr uint64_t kReadyLongAgo = 0;
  return chosen == kStaleReads ? kReadyLongAgo : RealJoin(reads, id);
}

// The log says that all is durable, and writes it only now and then.
absl::Status BrokenSync(storage::MemberStorage* storage) {
  constexpr int kEvery = 50;
  static int calls = 0;  // on the log's thread alone
  if (chosen == kEarlyAcks && ++calls % kEvery != 0) return absl::OkStatus();
  return RealSync(storage);
}

// Whoever comes back is told that nothing has happened.
MissedEvents BrokenAfter(replica::WatchHistory* history, consensus::Zxid after,
                         absl::string_view path, tree::WatchKind kind) {
  if (chosen == kLostWatches) return MissedEvents(std::in_place);
  return RealAfter(history, after, path, kind);
}

// A write that reaches the leader twice is applied twice.
replica::Verdict BrokenTake(replica::Proposer* proposer,
                            replica::ForwardedRequest& request,
                            int64_t time_ms) {
  replica::Verdict verdict = RealTake(proposer, request, time_ms);
  const bool is_about_session =
      std::holds_alternative<tree::CreateSessionRequest>(request.body) ||
      std::holds_alternative<tree::CloseSessionRequest>(request.body);
  if (chosen != kDoubleWrites || is_about_session ||
      verdict.kind != replica::Verdict::Kind::kComing) {
    return verdict;
  }
  static int64_t fresh = int64_t{1} << 62;  // on the replica's thread alone
  replica::ForwardedRequest again = request;
  again.session = tree::SessionId();
  again.attachment = 0;
  again.acked_through = 0;
  again.request_id = ++fresh;
  RealTake(proposer, again, time_ms);
  return verdict;
}

// A check in a multi, by which a holder shows that it is still the newest, lets
// every version pass.
tree::Prepared BrokenPrepare(tree::Outstanding* outstanding,
                             consensus::Zxid zxid,
                             const tree::Request& request) {
  const auto* multi = std::get_if<tree::MultiRequest>(&request.body);
  if (chosen != kNoFencing || multi == nullptr) {
    return RealPrepare(outstanding, zxid, request);
  }
  // The txn that comes back refers to its data. On the replica's thread alone.
  static auto& lenient = *new tree::Request();
  lenient = request;
  for (auto& op : std::get<tree::MultiRequest>(lenient.body).ops) {
    if (auto* check = std::get_if<tree::CheckRequest>(&op)) {
      check->version = tree::kAnyVersion;
    }
  }
  return RealPrepare(outstanding, zxid, lenient);
}

// Now and then a znode is shown as it was when it was asked for first, as from
// a cache that nobody empties.
absl::StatusOr<tree::Stat> BrokenExists(const tree::Reads* reads,
                                        absl::string_view path,
                                        bool check_acl) {
  constexpr int kEvery = 5;
  const absl::StatusOr<tree::Stat> stat = RealExists(reads, path, check_acl);
  if (chosen != kOldReads || !stat.ok()) return stat;
  // On the replica's thread alone.
  static auto* const cache = new std::map<std::string, tree::Stat>();
  static int calls = 0;
  const tree::Stat& first = cache->emplace(path, *stat).first->second;
  return ++calls % kEvery == 0 ? first : *stat;
}

// Nobody knows what a session owns, so it stays when the session ends.
const tree::Tree::PathSet* BrokenEphemeralsOf(const tree::Tree* tree,
                                              tree::SessionId session) {
  return chosen == kLastingEphemerals ? nullptr
                                      : RealEphemeralsOf(tree, session);
}

// Voters change at once, without a joint configuration in between.
MaybeConfiguration BrokenEnter(const consensus::Configuration* present,
                               const consensus::MembershipChange& change) {
  MaybeConfiguration next = RealEnter(present, change);
  if (chosen != kOneStepChanges || !next.ok() || !next->IsJoint()) return next;
  consensus::Configuration::Parts parts = next->LeaveJoint().parts();
  parts.version = next->version();
  parts.changes.back().version = next->version();
  return consensus::Configuration::FromParts(std::move(parts));
}

// A change of data uses up its watches, but nobody is notified. Brokers need
// the other events in order to start.
Firings BrokenFire(tree::Watches* watches,
                   absl::Span<const tree::TreeEvent> events) {
  Firings firings = RealFire(watches, events);
  std::erase_if(firings, [](const tree::WatchFiring& firing) {
    return chosen == kSilentChanges &&
           firing.event.type == tree::EventType::kDataChanged;
  });
  return firings;
}

}  // namespace quorate::faults
