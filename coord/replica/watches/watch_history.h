// WatchHistory: what has happened of late, so that a client which comes back
// can set its watches again without a gap.
//
// It holds the newest events up to a bound of bytes. Whole txns are forgotten,
// oldest first; since() is the last one forgotten. Not thread-safe.

#ifndef QUORATE_COORD_REPLICA_WATCHES_WATCH_HISTORY_H_
#define QUORATE_COORD_REPLICA_WATCHES_WATCH_HISTORY_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "absl/strings/string_view.h"
#include "absl/types/span.h"
#include "coord/base/zxid.h"
#include "coord/tree/acl.h"
#include "coord/tree/event.h"
#include "coord/tree/watches.h"

namespace quorate::replica {

class WatchHistory {
 public:
  explicit WatchHistory(size_t max_bytes) : max_bytes_(max_bytes) {}

  // Forgets everything: nothing is known of what happened up to `since`.
  void Reset(consensus::Zxid since);

  // The events of one txn, in order. REQUIRES: their zxids are the same, and
  // after all before.
  void Add(absl::Span<const tree::TreeEvent> events);

  // All that happened after this zxid is held.
  consensus::Zxid since() const { return since_; }

  // What a watch of `kind` on `path` would have been told after `after`, oldest
  // first; a one-shot watch of one event at most. Nothing: that is not known
  // any more. Costs the events of the path, and once those that came since the
  // last call. A recursive watch costs the events at or below its path, and a
  // binary search in each block after `after`, which is sorted at most once.
  std::optional<std::vector<tree::TreeEvent>> After(consensus::Zxid after,
                                                    absl::string_view path,
                                                    tree::WatchKind kind);

  size_t size_bytes() const { return bytes_; }
  // Events that After() has looked at, ever: about 50 ns each.
  uint64_t looked_at() const { return looked_at_; }

 private:
  static constexpr uint32_t kUnsorted = UINT32_MAX;

  struct Entry {
    consensus::Zxid zxid;
    tree::EventType type;
    uint32_t acl;       // in Block::acls
    uint32_t path_end;  // in Block::paths; it begins where the one before ends
    // In the Nth entry of a sorted block, the index of the entry with the Nth
    // path. It takes the place of padding, so the order needs no memory.
    uint32_t by_path = kUnsorted;
  };
  // A larger entry would shorten the history.
  static_assert(sizeof(Entry) == 24);
  // Each write adds events, and few are ever asked for: so they have no memory
  // of their own, and are forgotten together, without a look at them.
  struct Block {
    void Add(const tree::TreeEvent& event);
    absl::string_view PathOf(const Entry& entry) const;
    // REQUIRES: no further event is added.
    void SortByPath();
    bool IsSorted() const { return entries.front().by_path != kUnsorted; }
    consensus::Zxid last() const { return entries.back().zxid; }

    uint64_t first = 0;          // running number of its first event
    std::vector<Entry> entries;  // of whole txns
    std::string paths;
    std::vector<tree::AclPtr> acls;
    size_t bytes = sizeof(Block);
  };
  struct Link {
    uint64_t path_hash = 0;
    // Running number of the event before with this hash; may be forgotten.
    uint64_t before = 0;
  };

  // A full block gets no further events.
  bool IsFull(const Block& block) const;
  // Returns the indexes of the entries at or below `path`, oldest first.
  // REQUIRES: the block is full, and `path` is not the root.
  std::vector<uint32_t> FindSubtree(Block& block, absl::string_view path,
                                    absl::string_view path_and_slash);
  void ForgetOldest();
  // Clients rarely come back, but each write adds events.
  void IndexAll();
  const Block& BlockOf(uint64_t number) const;
  static std::vector<tree::TreeEvent> EventsOf(
      const std::vector<std::pair<const Block*, const Entry*>>& entries);

  const size_t max_bytes_;
  consensus::Zxid since_;
  size_t bytes_ = 0;
  uint64_t looked_at_ = 0;
  uint64_t next_ = 1;  // running number of the next event
  std::deque<Block> blocks_;
  // Of the events that are in the index, without a gap up to `indexed_`.
  std::deque<Link> links_;
  uint64_t indexed_ = 1;  // running number of the first that is in no chain
  // By the hash of a path, the number of its newest event in the index: the
  // head of a chain that may hold another path's events too.
  absl::flat_hash_map<uint64_t, uint64_t> newest_;
};

}  // namespace quorate::replica

#endif  // QUORATE_COORD_REPLICA_WATCHES_WATCH_HISTORY_H_
