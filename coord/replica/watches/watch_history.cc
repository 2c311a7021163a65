#include "coord/replica/watches/watch_history.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <numeric>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "absl/types/span.h"
#include "coord/base/server_guard.h"
#include "coord/base/zxid.h"
#include "coord/tree/digest.h"
#include "coord/tree/event.h"
#include "coord/tree/path.h"
#include "coord/tree/watches.h"

namespace quorate::replica {

namespace {

// Of what may be held, a block has at most so much, and a txn more.
constexpr size_t kBlocks = 16;
constexpr size_t kBlockBytes = 16 << 10;
// Of an event in the index.
constexpr size_t kIndexBytes = 32;

}  // namespace

void WatchHistory::Block::Add(const tree::TreeEvent& event) {
  if (acls.empty() || acls.back() != event.acl) {
    acls.push_back(event.acl);
    bytes += sizeof(tree::AclPtr);
  }
  paths += event.path;
  entries.push_back({.zxid = event.zxid,
                     .type = event.type,
                     .acl = static_cast<uint32_t>(acls.size() - 1),
                     .path_end = static_cast<uint32_t>(paths.size())});
  bytes += sizeof(Entry) + event.path.size() + kIndexBytes;
}

absl::string_view WatchHistory::Block::PathOf(const Entry& entry) const {
  const uint32_t begin =
      &entry == &entries.front() ? 0 : (&entry - 1)->path_end;
  return absl::string_view(paths).substr(begin, entry.path_end - begin);
}

void WatchHistory::Block::SortByPath() {
  std::vector<uint32_t> order(entries.size());
  std::iota(order.begin(), order.end(), 0);
  std::sort(order.begin(), order.end(), [this](uint32_t a, uint32_t b) {
    return PathOf(entries[a]) < PathOf(entries[b]);
  });
  for (size_t i = 0; i < order.size(); ++i) entries[i].by_path = order[i];
}

bool WatchHistory::IsFull(const Block& block) const {
  return block.bytes >= std::min(max_bytes_ / kBlocks, kBlockBytes);
}

void WatchHistory::Reset(consensus::Zxid since) {
  since_ = since;
  bytes_ = 0;
  blocks_.clear();
  links_.clear();
  newest_.clear();
  indexed_ = next_;
}

void WatchHistory::Add(absl::Span<const tree::TreeEvent> events) {
  if (events.empty()) return;
  if (blocks_.empty() || IsFull(blocks_.back())) {
    blocks_.emplace_back().first = next_;
    bytes_ += sizeof(Block);
  }
  Block& block = blocks_.back();
  const size_t before = block.bytes;
  for (const tree::TreeEvent& event : events) block.Add(event);
  bytes_ += block.bytes - before;
  next_ += events.size();
  while (bytes_ > max_bytes_) ForgetOldest();
}

void WatchHistory::IndexAll() {
  for (; indexed_ < next_; ++indexed_) {
    const Block& block = BlockOf(indexed_);
    const uint64_t hash =
        tree::HashBytes(block.PathOf(block.entries[indexed_ - block.first]));
    links_.push_back({hash, std::exchange(newest_[hash], indexed_)});
  }
}

void WatchHistory::ForgetOldest() {
  const Block& block = blocks_.front();
  since_ = block.last();
  bytes_ -= block.bytes;
  const uint64_t end = block.first + block.entries.size();
  for (uint64_t number = block.first; number < std::min(end, indexed_);
       ++number) {
    const auto newest = newest_.find(links_.front().path_hash);
    if (newest->second == number) newest_.erase(newest);
    links_.pop_front();
  }
  indexed_ = std::max(indexed_, end);
  blocks_.pop_front();
}

const WatchHistory::Block& WatchHistory::BlockOf(uint64_t number) const {
  return *std::prev(std::upper_bound(
      blocks_.begin(), blocks_.end(), number,
      [](uint64_t wanted, const Block& each) { return wanted < each.first; }));
}

std::vector<uint32_t> WatchHistory::FindSubtree(
    Block& block, absl::string_view path, absl::string_view path_and_slash) {
  if (!block.IsSorted()) {
    block.SortByPath();
    looked_at_ += block.entries.size();
  }
  const auto path_at = [&](const Entry& place) {
    ++looked_at_;
    return block.PathOf(block.entries[place.by_path]);
  };
  const auto is_before = [&](const Entry& place, absl::string_view wanted) {
    return path_at(place) < wanted;
  };
  std::vector<uint32_t> found;
  const auto end = block.entries.end();
  auto at = std::lower_bound(block.entries.begin(), end, path, is_before);
  if (at == end || !absl::StartsWith(path_at(*at), path)) return found;
  for (; at != end && path_at(*at) == path; ++at) found.push_back(at->by_path);
  // Siblings such as "/a-1" sort between "/a" and "/a/b".
  at = std::lower_bound(at, end, path_and_slash, is_before);
  for (; at != end && absl::StartsWith(path_at(*at), path_and_slash); ++at) {
    found.push_back(at->by_path);
  }
  std::sort(found.begin(), found.end());
  return found;
}

std::vector<tree::TreeEvent> WatchHistory::EventsOf(
    const std::vector<std::pair<const Block*, const Entry*>>& entries) {
  std::vector<tree::TreeEvent> events;
  events.reserve(entries.size());
  for (const auto& [block, entry] : entries) {
    events.push_back({.type = entry->type,
                      .path = std::string(block->PathOf(*entry)),
                      .zxid = entry->zxid,
                      .acl = block->acls[entry->acl]});
  }
  return events;
}

std::optional<std::vector<tree::TreeEvent>> WatchHistory::After(
    consensus::Zxid after, absl::string_view path, tree::WatchKind kind) {
  if (!On(ServerGuard::kReplayMissedEvents)) {
    return std::vector<tree::TreeEvent>();
  }
  if (after < since_) return std::nullopt;
  std::vector<std::pair<const Block*, const Entry*>> found;
  const auto look_at = [&](const Block& block, const Entry& entry) {
    ++looked_at_;
    if (tree::Watches::Matches(kind, path, entry.type, block.PathOf(entry))) {
      found.emplace_back(&block, &entry);
    }
  };
  if (kind == tree::WatchKind::kRecursive) {
    auto block = std::partition_point(
        blocks_.begin(), blocks_.end(),
        [&](const Block& each) { return each.last() <= after; });
    const std::string path_and_slash = absl::StrCat(path, "/");
    for (; block != blocks_.end(); ++block) {
      // A block that still grows is small, and every path is below the root.
      if (!IsFull(*block) || path == tree::kRootPath) {
        for (const Entry& entry : block->entries) {
          if (entry.zxid > after) look_at(*block, entry);
        }
        continue;
      }
      for (const uint32_t index : FindSubtree(*block, path, path_and_slash)) {
        const Entry& entry = block->entries[index];
        if (entry.zxid > after) look_at(*block, entry);
      }
    }
    return EventsOf(found);
  }
  IndexAll();
  const auto newest = newest_.find(tree::HashBytes(path));
  uint64_t number = newest == newest_.end() ? 0 : newest->second;
  const Block* block = nullptr;
  while (!blocks_.empty() && number >= blocks_.front().first) {
    if (block == nullptr || number < block->first) block = &BlockOf(number);
    const Entry& entry = block->entries[number - block->first];
    if (entry.zxid <= after) break;
    look_at(*block, entry);
    number = links_[number - blocks_.front().first].before;
  }
  std::reverse(found.begin(), found.end());
  const bool one_shot =
      kind == tree::WatchKind::kData || kind == tree::WatchKind::kChild;
  if (one_shot && found.size() > 1) found.resize(1);
  return EventsOf(found);
}

}  // namespace quorate::replica
