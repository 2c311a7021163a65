#include "coord/replica/watches/watch_dispatcher.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "coord/replica/error.h"
#include "coord/tree/acl.h"
#include "coord/tree/error.h"

namespace quorate::replica {
namespace {

// How many watchers one turn notifies: a few milliseconds of work.
constexpr size_t kMaxNotifiedInTurn = 10'000;
// The same for freeing the watches of closed connections.
constexpr size_t kMaxFreedInTurn = 5'000;
// About 200 watches.
constexpr size_t kFewWatchesBytes = 64 << 10;
// The work of looking at one past event, and of restoring one watch.
constexpr uint64_t kEventWork = 50;
constexpr uint64_t kWatchWork = 500;

}  // namespace

WatchDispatcher::WatchDispatcher(const Options& options,
                                 Connections& connections, Outbox& outbox,
                                 consensus::Zxid applied)
    : options_(options),
      connections_(connections),
      outbox_(outbox),
      history_(options.watch_history_bytes) {
  history_.Reset(applied);
}

absl::Status WatchDispatcher::CheckCapacity(tree::SessionId session) const {
  size_t max_watches = options_.max_watches;
  size_t max_bytes = options_.max_watch_bytes;
  if (watches_.size() < max_watches && watches_.bytes() < max_bytes) {
    return absl::OkStatus();
  }
  // Clients with many watches must not shut out those that need a few.
  if (watches_.BytesOf(session) < std::min(kFewWatchesBytes, max_bytes / 64)) {
    max_watches += max_watches / 8;
    max_bytes += max_bytes / 8;
  }
  const bool too_many = watches_.size() >= max_watches;
  if (!too_many && watches_.bytes() < max_bytes) return absl::OkStatus();
  return tree::OverLimit(
      too_many ? "max_watches" : "max_watch_bytes",
      Error(ErrorKind::kOverloaded,
            absl::StrCat(watches_.size(), " watches are set here and take ",
                         watches_.bytes(),
                         " bytes; use another member, or raise ",
                         too_many ? "--max-watches" : "--max-watch-bytes")));
}

absl::Status WatchDispatcher::CheckShare(tree::SessionId session,
                                         bool is_restored) const {
  const size_t max_bytes = options_.max_watch_bytes / 4 * 3;
  // The last watch that was granted may have crossed the limit, and all must be
  // restored in any order. That must not use up the share of the others.
  const size_t slack =
      is_restored ? std::min(4 * tree::kMaxPathBytes, max_bytes / 8) : 0;
  if (watches_.BytesOf(session) < max_bytes + slack) return absl::OkStatus();
  return tree::OverLimit(
      "max_watch_bytes",
      Error(ErrorKind::kBadRequest,
            absl::StrCat("the watches of a session may take ", max_bytes,
                         " bytes; remove some, use a recursive watch, or raise "
                         "--max-watch-bytes")));
}

void WatchDispatcher::Add(const Connection& connection, const AddWatch& add,
                          consensus::Zxid applied) {
  const bool one_shot =
      add.kind == tree::WatchKind::kData || add.kind == tree::WatchKind::kChild;
  bool leave = true;
  if (add.resume_after.has_value()) {
    const auto missed = history_.After(*add.resume_after, add.path, add.kind);
    if (!missed.has_value()) {
      WatchEvent gap;
      gap.path = add.path;
      gap.zxid = applied;
      gap.gap = true;
      gap.kind = add.kind;
      Send(connection.id, std::move(gap));
      leave = !one_shot;
    } else {
      // Fired or not told: either way a one-shot watch would be gone.
      if (one_shot && !missed->empty()) leave = false;
      for (const tree::TreeEvent& event : *missed) {
        if (tree::Permits(*event.acl, tree::kRead, connection.identities)) {
          WatchEvent told;
          told.type = event.type;
          told.path = event.path;
          told.zxid = event.zxid;
          Send(connection.id, std::move(told));
        }
      }
    }
  }
  if (leave) watches_.Add(connection.session, add.path, add.kind);
}

void WatchDispatcher::Restore(const Connection& connection,
                              const SetWatches& set,
                              const tree::StateMachine& state) {
  using tree::EventType;
  using tree::WatchKind;
  const tree::Tree& tree = state.tree();
  const auto add = [&](const std::string& path, WatchKind kind) {
    ++restored_;
    if (path.size() > tree::kMaxPathBytes) return;
    watches_.Add(connection.session, path, kind);
  };
  const auto fire = [&](const std::string& path, const tree::Znode* node,
                        EventType type) {
    if (node == nullptr ||
        tree::Permits(*tree.AclOf(*node), tree::kRead, connection.identities)) {
      // As in ZooKeeper, it has no zxid: it may stand for several changes.
      Send(connection.id,
           WatchEvent{node != nullptr ? type : EventType::kDeleted, path, {}});
    }
  };
  for (const std::string& path : set.data) {
    const tree::Znode* node = tree.Find(path);
    if (node == nullptr || node->mzxid() > set.zxid) {
      fire(path, node, EventType::kDataChanged);
    } else {
      add(path, WatchKind::kData);
    }
  }
  for (const std::string& path : set.exists) {
    if (const tree::Znode* node = tree.Find(path)) {
      fire(path, node, EventType::kCreated);
    } else {
      add(path, WatchKind::kData);
    }
  }
  for (const std::string& path : set.children) {
    const tree::Znode* node = tree.Find(path);
    if (node == nullptr || node->pzxid() > set.zxid) {
      fire(path, node, EventType::kChildrenChanged);
    } else {
      add(path, WatchKind::kChild);
    }
  }
  for (const std::string& path : set.persistent)
    add(path, WatchKind::kPersistent);
  for (const std::string& path : set.recursive)
    add(path, WatchKind::kRecursive);
}

void WatchDispatcher::RemoveSession(tree::SessionId session) {
  watches_.RemoveSession(session);
  fan_out_.TakeOf(session, [](tree::SessionId, const tree::WatchFiring&) {});
}

uint64_t WatchDispatcher::work() const {
  return history_.looked_at() * kEventWork + restored_ * kWatchWork;
}

void WatchDispatcher::Notify(const tree::TreeEvents& events) {
  if (events.empty()) return;
  for (tree::WatchFiring& firing : watches_.Fire(events)) {
    if (firing.sessions.size() > FanOut::kAtOnce) {
      while (fan_out_.IsFull()) NotifySome();
      fan_out_.Add(std::move(firing));
      continue;
    }
    for (const tree::SessionId session : firing.sessions) {
      NotifyRest(session);
      NotifyWatcher(session, firing);
    }
  }
  history_.Add(events);
}

void WatchDispatcher::Send(ConnectionId id, ServerMessage&& message) {
  if (!fan_out_.IsEmpty()) {
    const Connection* connection = connections_.Find(id);
    if (connection != nullptr) NotifyRest(connection->session);
  }
  outbox_.SendToClient(id, std::move(message));
}

// What happened between the old state and the new one is not known. Watches
// that stay, stay; the others have fired with this.
void WatchDispatcher::NotifyGaps(consensus::Zxid applied) {
  struct Watch {
    tree::SessionId session;
    std::string path;
    uint8_t kinds;
  };
  std::vector<Watch> watches;
  watches_.ForEach(
      [&](absl::string_view path, tree::SessionId session, uint8_t kinds) {
        watches.push_back({session, std::string(path), kinds});
        return true;
      });
  for (const Watch& watch : watches) {
    for (const tree::WatchKind kind :
         {tree::WatchKind::kData, tree::WatchKind::kChild,
          tree::WatchKind::kPersistent, tree::WatchKind::kRecursive}) {
      if ((watch.kinds & static_cast<uint8_t>(kind)) == 0) continue;
      if (kind == tree::WatchKind::kData || kind == tree::WatchKind::kChild) {
        watches_.Remove(watch.session, watch.path, kind).IgnoreError();
      }
      const Connection* connection = connections_.FindServing(watch.session);
      if (connection == nullptr) continue;
      WatchEvent gap;
      gap.path = watch.path;
      gap.zxid = applied;
      gap.gap = true;
      gap.kind = kind;
      Send(connection->id, std::move(gap));
    }
  }
}

bool WatchDispatcher::MakeRoom() {
  while (fan_out_.IsFull() && notified_in_turn_ < kMaxNotifiedInTurn) {
    NotifySome();
  }
  return notified_in_turn_ < kMaxNotifiedInTurn;
}

void WatchDispatcher::EndTurn() {
  NotifySome();
  watches_.FreeRemoved(kMaxFreedInTurn);
  notified_in_turn_ = 0;
}

void WatchDispatcher::NotifyWatcher(tree::SessionId session,
                                    const tree::WatchFiring& firing) {
  ++notified_in_turn_;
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
  outbox_.SendToClient(connection->id, std::move(told));
}

void WatchDispatcher::NotifySome() {
  fan_out_.TakeSome(
      [this](tree::SessionId session, const tree::WatchFiring& firing) {
        NotifyWatcher(session, firing);
      });
}

void WatchDispatcher::NotifyRest(tree::SessionId session) {
  fan_out_.TakeOf(session, [this](tree::SessionId watcher,
                                  const tree::WatchFiring& firing) {
    NotifyWatcher(watcher, firing);
  });
}

}  // namespace quorate::replica
