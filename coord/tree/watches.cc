#include "coord/tree/watches.h"

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <limits>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "coord/base/server_guard.h"
#include "coord/tree/digest.h"
#include "coord/tree/error.h"
#include "coord/tree/path.h"

namespace quorate::tree {
namespace {

constexpr uint8_t kDataBit = static_cast<uint8_t>(WatchKind::kData);
constexpr uint8_t kChildBit = static_cast<uint8_t>(WatchKind::kChild);
constexpr uint8_t kPersistentBit = static_cast<uint8_t>(WatchKind::kPersistent);
constexpr uint8_t kRecursiveBit = static_cast<uint8_t>(WatchKind::kRecursive);

// Most sessions have no more watches than this.
constexpr size_t kFreedAtOnce = 16;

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

Watches::OnPath::const_iterator Watches::EndOfGroup(const OnPath& on_path,
                                                    Kinds kinds) {
  // Most paths have only one group.
  if (on_path.rbegin()->kinds == kinds) return on_path.end();
  return on_path.upper_bound({{std::numeric_limits<int64_t>::max()}, kinds});
}

Watches::OnPath::const_iterator Watches::FindSession(const OnPath& on_path,
                                                     SessionId session) {
  for (auto group = on_path.begin(); group != on_path.end();
       group = EndOfGroup(on_path, group->kinds)) {
    const auto found = on_path.find({session, group->kinds});
    if (found != on_path.end()) return found;
  }
  return on_path.end();
}

Watches::ByPath& Watches::ShardOf(absl::string_view path) {
  return by_path_[HashBytes(path) % by_path_.size()];
}

const Watches::OnPath* Watches::FindPath(absl::string_view path) const {
  const ByPath& shard = by_path_[HashBytes(path) % by_path_.size()];
  const auto found = shard.find(path);
  return found == shard.end() ? nullptr : &found->second;
}

bool Watches::IsRemoved(const Watch& watch) const {
  if (removed_.empty()) return false;
  const auto own = by_session_.find(watch.session);
  return own == by_session_.end() || own->second.generation != watch.generation;
}

Watches::Kinds Watches::KindsOf(SessionId session,
                                absl::string_view path) const {
  const OnPath* on_path = FindPath(path);
  if (on_path == nullptr) return 0;
  const auto found = FindSession(*on_path, session);
  if (found == on_path->end() || IsRemoved(*found)) return 0;
  return found->kinds;
}

void Watches::Add(SessionId session, absl::string_view path, WatchKind kind) {
  FreeRemoved(1);  // so that removed watches cannot pile up
  const auto [found, is_new_session] = by_session_.try_emplace(session);
  OfSession& own = found->second;
  if (is_new_session) own.generation = ++last_generation_;
  OnPath& on_path = ShardOf(path)[path];
  if (on_path.empty()) ++num_paths_;
  Watch watch;
  if (const auto old = FindSession(on_path, session); old != on_path.end()) {
    if (old->generation == own.generation && (old->kinds & Bit(kind))) return;
    watch = *old;
    on_path.erase(old);
  }
  if (watch.kinds == 0 || watch.generation != own.generation) {
    if (watch.kinds & kRecursiveBit) recursive_.Remove(path);
    watch = {session, 0, own.generation};
    // A cache often watches children in the order in which they are listed.
    own.paths.insert(own.paths.end(), std::string(path));
    own.path_bytes += path.size();
    path_bytes_ += path.size();
    ++size_;
  }
  if (kind == WatchKind::kRecursive && !(watch.kinds & kRecursiveBit)) {
    recursive_.Add(path);
  }
  watch.kinds |= Bit(kind);
  on_path.insert(watch);
}

size_t Watches::bytes() const {
  return Estimate(size_, num_paths_, path_bytes_);
}

size_t Watches::BytesOf(SessionId session) const {
  const auto found = by_session_.find(session);
  if (found == by_session_.end()) return 0;
  const OfSession& own = found->second;
  return Estimate(own.paths.size(), own.paths.size(), own.path_bytes);
}

bool Watches::Has(SessionId session, absl::string_view path,
                  WatchKind kind) const {
  return (KindsOf(session, path) & Bit(kind)) != 0;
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
  if ((KindsOf(session, path) & kinds) == 0) {
    return Error(ErrorCode::kNoWatcher, path);
  }
  OnPath& on_path = ShardOf(path).at(path);
  const auto entry = FindSession(on_path, session);
  Watch left = *entry;
  left.kinds &= static_cast<Kinds>(~kinds);
  if (left.kinds == 0) {
    Erase(session, path, left.generation);
    Forget(session, path);
  } else {
    if (entry->kinds & kinds & kRecursiveBit) recursive_.Remove(path);
    on_path.erase(entry);
    on_path.insert(left);
  }
  return absl::OkStatus();
}

void Watches::Erase(SessionId session, absl::string_view path,
                    uint32_t generation) {
  ByPath& shard = ShardOf(path);
  const auto on_path = shard.find(path);
  if (on_path == shard.end()) return;
  const auto entry = FindSession(on_path->second, session);
  if (entry == on_path->second.end() || entry->generation != generation) return;
  if (entry->kinds & kRecursiveBit) recursive_.Remove(path);
  on_path->second.erase(entry);
  if (!on_path->second.empty()) return;
  shard.erase(on_path);
  --num_paths_;
}

void Watches::RemoveSession(SessionId session) {
  const auto found = by_session_.find(session);
  if (found == by_session_.end()) return;
  size_ -= found->second.paths.size();
  path_bytes_ -= found->second.path_bytes;
  removed_.emplace_back(session, std::move(found->second));
  by_session_.erase(found);
  FreeRemoved(kFreedAtOnce);
}

void Watches::FreeRemoved(size_t max_watches) {
  for (; max_watches > 0 && !removed_.empty(); --max_watches) {
    auto& [session, own] = removed_.front();
    const auto last = std::prev(own.paths.end());
    Erase(session, *last, own.generation);
    own.paths.erase(last);
    if (own.paths.empty()) removed_.pop_front();
  }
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
  ByPath& shard = ShardOf(path);
  const auto found = shard.find(path);
  if (found == shard.end()) return;
  OnPath& on_path = found->second;
  const auto first = std::ssize(fired);
  std::vector<Watch> left;
  for (auto group = on_path.cbegin(); group != on_path.cend();) {
    const auto end = EndOfGroup(on_path, group->kinds);
    const auto begin = std::exchange(group, end);
    if (!(begin->kinds & firing)) continue;
    const auto middle = std::ssize(fired);
    bool changes = (begin->kinds & spent) != 0;
    for (auto watch = begin; watch != end; ++watch) {
      if (IsRemoved(*watch)) {
        changes = true;  // Dropping it now spares the next event this visit.
      } else {
        fired.push_back(watch->session);
      }
    }
    std::inplace_merge(fired.begin() + first, fired.begin() + middle,
                       fired.end());
    if (!changes) continue;
    const auto kinds = static_cast<Kinds>(begin->kinds & ~spent);
    for (auto watch = begin; watch != end; ++watch) {
      if (IsRemoved(*watch)) {
        if (kinds & kRecursiveBit) recursive_.Remove(path);
      } else if (kinds == 0) {
        Forget(watch->session, path);
      } else {
        left.push_back({watch->session, kinds, watch->generation});
      }
    }
    group = on_path.erase(begin, end);
  }
  on_path.insert(left.begin(), left.end());
  if (!on_path.empty()) return;
  shard.erase(found);
  --num_paths_;
}

std::vector<WatchFiring> Watches::Fire(absl::Span<const TreeEvent> events) {
  std::vector<WatchFiring> firings;
  size_t num_fired = 0;
  Visited visited;
  for (const TreeEvent& event : events) {
    if (size_ == 0) break;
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
    if (!recursive_.empty() && event.type != EventType::kChildrenChanged) {
      for (const absl::string_view above : recursive_.AncestorsOf(event.path)) {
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
  if (recursive_.empty() || event.type == EventType::kChildrenChanged) return;
  fire_gap(event.path, WatchKind::kRecursive);
  const AncestorFilter::Paths above = recursive_.AncestorsOf(event.path);
  for (auto path = above.rbegin(); path != above.rend(); ++path) {
    fire_gap(*path, WatchKind::kRecursive);
  }
}

bool Watches::Matches(WatchKind kind, absl::string_view path, EventType type,
                      absl::string_view event_path) {
  if (event_path == path) return (KindsToldOf(type) & Bit(kind)) != 0;
  return kind == WatchKind::kRecursive && type != EventType::kChildrenChanged &&
         IsAtOrBelow(event_path, path);
}

void Watches::ForEachAt(absl::string_view path, SessionId session,
                        Visitor visit) const {
  const std::string below = path.size() > 1 ? absl::StrCat(path, "/") : "";
  AncestorFilter::Paths watched = recursive_.AncestorsOf(path);
  if (!below.empty() && FindPath(path) != nullptr) watched.push_back(path);
  for (const auto& [id, own] : by_session_) {
    if (!session.IsNone() && id != session) continue;
    for (const absl::string_view at : watched) {
      const Kinds kinds = KindsOf(id, at);
      const bool matches = (at == path ? kinds : kinds & kRecursiveBit) != 0;
      if (matches && !visit(at, id, kinds)) return;
    }
    for (auto at = own.paths.lower_bound(below);
         at != own.paths.end() && absl::StartsWith(*at, below); ++at) {
      if (!visit(*at, id, KindsOf(id, *at))) return;
    }
  }
}

}  // namespace quorate::tree
