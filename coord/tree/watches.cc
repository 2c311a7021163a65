#include "coord/tree/watches.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "coord/base/server_guard.h"
#include "coord/tree/error.h"
#include "coord/tree/path.h"

namespace quorate::tree {
namespace {

constexpr uint8_t kDataBit = static_cast<uint8_t>(WatchKind::kData);
constexpr uint8_t kChildBit = static_cast<uint8_t>(WatchKind::kChild);
constexpr uint8_t kPersistentBit = static_cast<uint8_t>(WatchKind::kPersistent);
constexpr uint8_t kRecursiveBit = static_cast<uint8_t>(WatchKind::kRecursive);

// The kinds on the event's own path that are told of it.
uint8_t KindsToldOf(EventType type) {
  if (type == EventType::kChildrenChanged) return kChildBit | kPersistentBit;
  constexpr uint8_t kKinds = kDataBit | kPersistentBit | kRecursiveBit;
  return type == EventType::kDeleted ? kKinds | kChildBit : kKinds;
}

// A path is held twice, once in each index.
size_t Estimate(size_t pairs, size_t paths, size_t path_bytes) {
  constexpr size_t kBytesPerPair = 80;
  constexpr size_t kBytesPerPath = 176;
  return pairs * kBytesPerPair + paths * kBytesPerPath + 2 * path_bytes;
}

}  // namespace

void Watches::Add(SessionId session, absl::string_view path, WatchKind kind) {
  OnPath& on_path = by_path_[path];
  const auto [entry, inserted] = on_path.try_emplace(session, 0);
  if (inserted) {
    OfSession& own = by_session_[session];
    own.paths.insert(std::string(path));
    own.path_bytes += path.size();
    path_bytes_ += path.size();
    ++size_;
  }
  if (kind == WatchKind::kRecursive && !(entry->second & kRecursiveBit)) {
    ++recursive_;
  }
  entry->second |= Bit(kind);
}

size_t Watches::bytes() const {
  return Estimate(size_, by_path_.size(), path_bytes_);
}

size_t Watches::BytesOf(SessionId session) const {
  const auto found = by_session_.find(session);
  if (found == by_session_.end()) return 0;
  const OfSession& own = found->second;
  return Estimate(own.paths.size(), own.paths.size(), own.path_bytes);
}

bool Watches::Has(SessionId session, absl::string_view path,
                  WatchKind kind) const {
  const auto on_path = by_path_.find(path);
  if (on_path == by_path_.end()) return false;
  const auto entry = on_path->second.find(session);
  return entry != on_path->second.end() && (entry->second & Bit(kind)) != 0;
}

absl::Status Watches::Remove(SessionId session, absl::string_view path,
                             WatchKind kind) {
  return Take(session, path, Bit(kind));
}

absl::Status Watches::RemoveAny(SessionId session, absl::string_view path) {
  return Take(session, path,
              kDataBit | kChildBit | kPersistentBit | kRecursiveBit);
}

absl::Status Watches::Take(SessionId session, absl::string_view path,
                           Kinds kinds) {
  const auto on_path = by_path_.find(path);
  const absl::Status none = Error(ErrorCode::kNoWatcher, path);
  if (on_path == by_path_.end()) return none;
  const auto entry = on_path->second.find(session);
  if (entry == on_path->second.end() || (entry->second & kinds) == 0) {
    return none;
  }
  if (entry->second & kinds & kRecursiveBit) --recursive_;
  entry->second &= static_cast<Kinds>(~kinds);
  if (entry->second == 0) {
    on_path->second.erase(entry);
    if (on_path->second.empty()) by_path_.erase(on_path);
    Forget(session, path);
  }
  return absl::OkStatus();
}

void Watches::RemoveSession(SessionId session) {
  const auto found = by_session_.find(session);
  if (found == by_session_.end()) return;
  for (const std::string& path : found->second.paths) {
    const auto on_path = by_path_.find(path);
    const auto entry = on_path->second.find(session);
    if (entry->second & kRecursiveBit) --recursive_;
    on_path->second.erase(entry);
    if (on_path->second.empty()) by_path_.erase(on_path);
    --size_;
  }
  path_bytes_ -= found->second.path_bytes;
  by_session_.erase(found);
}

// Takes `path` from the list of `session`.
void Watches::Forget(SessionId session, absl::string_view path) {
  const auto found = by_session_.find(session);
  OfSession& own = found->second;
  own.path_bytes -= path.size();
  path_bytes_ -= path.size();
  own.paths.erase(own.paths.find(path));
  if (own.paths.empty()) by_session_.erase(found);
  --size_;
}

void Watches::Collect(absl::string_view path, Kinds firing, Kinds spent,
                      std::vector<SessionId>& fired) {
  const auto found = by_path_.find(path);
  if (found == by_path_.end()) return;
  OnPath left;  // only if something is taken away; built in order
  bool changed = false;
  for (auto& [session, kinds] : found->second) {
    if (kinds & firing) fired.push_back(session);
    const Kinds remaining = kinds & static_cast<Kinds>(~spent);
    changed |= remaining != kinds;
    if (remaining != 0) {
      if (spent != 0) left.emplace_hint(left.end(), session, remaining);
    } else {
      Forget(session, path);
    }
  }
  if (!changed) return;
  if (left.empty()) {
    by_path_.erase(found);
  } else {
    found->second = std::move(left);
  }
}

std::vector<WatchFiring> Watches::Fire(absl::Span<const TreeEvent> events) {
  std::vector<WatchFiring> firings;
  size_t num_fired = 0;
  Visited visited;
  for (const TreeEvent& event : events) {
    if (by_path_.empty()) break;
    if (event.type == EventType::kDataChanged &&
        !On(ServerGuard::kNotifyOfData)) {
      continue;
    }
    if (num_fired > kMostFired) {
      FireGaps(event, visited, firings);
      continue;
    }
    const Kinds firing = KindsToldOf(event.type);
    std::vector<SessionId> fired;
    Collect(event.path, firing, firing & (kDataBit | kChildBit), fired);
    if (recursive_ > 0 && event.type != EventType::kChildrenChanged) {
      absl::string_view above = event.path;
      while (above != kRootPath) {
        above = ParentPath(above);
        Collect(above, kRecursiveBit, 0, fired);
      }
      std::sort(fired.begin(), fired.end());
      fired.erase(std::unique(fired.begin(), fired.end()), fired.end());
    }
    num_fired += fired.size();
    if (!fired.empty()) firings.push_back({event, std::move(fired)});
  }
  return firings;
}

void Watches::FireGaps(const TreeEvent& event, Visited& visited,
                       std::vector<WatchFiring>& firings) {
  const auto collect = [&](absl::string_view path, Kinds firing, Kinds spent) {
    std::vector<SessionId> fired;
    const bool is_new = visited.emplace(path, firing).second;
    if (is_new) Collect(path, firing, spent, fired);
    return fired;
  };
  const auto fire_gap = [&](absl::string_view path, WatchKind kind) {
    std::vector<SessionId> fired = collect(path, Bit(kind), 0);
    if (fired.empty()) return;
    TreeEvent gap = {event.type, std::string(path), event.zxid, nullptr};
    firings.push_back({std::move(gap), std::move(fired), kind});
  };
  const Kinds once = KindsToldOf(event.type) & (kDataBit | kChildBit);
  std::vector<SessionId> spent = collect(event.path, once, once);
  if (!spent.empty()) firings.push_back({event, std::move(spent)});
  fire_gap(event.path, WatchKind::kPersistent);
  if (recursive_ == 0 || event.type == EventType::kChildrenChanged) return;
  absl::string_view path = event.path;
  fire_gap(path, WatchKind::kRecursive);
  while (path != kRootPath) {
    path = ParentPath(path);
    fire_gap(path, WatchKind::kRecursive);
  }
}

bool Watches::Matches(WatchKind kind, absl::string_view path, EventType type,
                      absl::string_view event_path) {
  if (event_path == path) return (KindsToldOf(type) & Bit(kind)) != 0;
  return kind == WatchKind::kRecursive && type != EventType::kChildrenChanged &&
         IsAtOrBelow(event_path, path);
}

void Watches::ForEach(
    absl::FunctionRef<bool(absl::string_view, SessionId, uint8_t)> visit)
    const {
  for (const auto& [session, own] : by_session_) {
    for (const std::string& path : own.paths) {
      if (!visit(path, session, by_path_.find(path)->second.at(session))) {
        return;
      }
    }
  }
}

}  // namespace quorate::tree
