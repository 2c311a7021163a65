// Watches: which sessions of one member want to be told of what.
//
// Semantics as in ZooKeeper:
//   watch          is told of                                        and then
//   data           creation, deletion, change of data of the znode   goes
//   child          change of children and deletion of the znode      goes
//   persistent     all of the above                                  stays
//   recursive      creation, deletion, change of data of the znode   stays
//                  and of all below it; not of changes of children
// exists() and getData() set a data watch, getChildren() a child watch. A
// session is told of one event once, by however many watches. A watch belongs
// to its path, whether there is a znode or not.
//
// The state is this member's alone: no part of snapshots or the digest. An
// event costs the watches that it fires, times a logarithm, and one pass over
// its path. Sessions are told in the order of their ids. Not
// thread-safe.

#ifndef QUORATE_COORD_TREE_WATCHES_H_
#define QUORATE_COORD_TREE_WATCHES_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/container/btree_map.h"
#include "absl/container/btree_set.h"
#include "absl/container/flat_hash_map.h"
#include "absl/container/flat_hash_set.h"
#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "absl/types/span.h"
#include "coord/tree/ancestor_filter.h"
#include "coord/tree/event.h"
#include "coord/tree/session_id.h"

namespace quorate::tree {

// Bits: a session may have several on one path.
enum class WatchKind : uint8_t {
  kData = 1,
  kChild = 2,
  kPersistent = 4,
  kRecursive = 8,
};

// One event and the sessions to tell. Whoever delivers it leaves out those that
// `event.acl` does not permit to read.
struct WatchFiring {
  TreeEvent event;
  std::vector<SessionId> sessions;  // sorted; never empty
  // Set: the event stands for all at its path, or below it, that are not told.
  // Those whose watch this is had better look again. It has no acl.
  std::optional<WatchKind> gap = std::nullopt;
};

class Watches {
 public:
  // Adds a watch; nothing changes if there is such a one already.
  void Add(SessionId session, absl::string_view path, WatchKind kind);

  bool Has(SessionId session, absl::string_view path, WatchKind kind) const;

  // Removes one. NoWatcher if there is none.
  absl::Status Remove(SessionId session, absl::string_view path,
                      WatchKind kind);
  // Removes all that a session has on a path. NoWatcher if there is none.
  absl::Status RemoveAny(SessionId session, absl::string_view path);
  // Removes all of a session that has gone. None of them fires any more, but
  // their memory may be left to FreeRemoved().
  void RemoveSession(SessionId session);
  bool HasRemoved() const { return !removed_.empty(); }
  void FreeRemoved(size_t max_watches);

  // A txn can change many thousand znodes that thousands watch. Once it has
  // fired this often, which is a tenth of a second's work to tell, watches that
  // stay are told of a gap instead of the rest.
  static constexpr size_t kMostFired = 200'000;

  // What `events`, in the order in which a txn made them, fire.
  std::vector<WatchFiring> Fire(absl::Span<const TreeEvent> events);

  // Whether a watch of this kind on `path` is told of an event of `type` at
  // `event_path`. Of a one-shot watch only the first counts.
  static bool Matches(WatchKind kind, absl::string_view path, EventType type,
                      absl::string_view event_path);

  // Calls `visit` with each pair of session and path and the kinds (bits of
  // WatchKind) that it has, by session, then path as text, until it returns
  // false. It must not change the watches.
  using Visitor = absl::FunctionRef<bool(absl::string_view path,
                                         SessionId session, uint8_t kinds)>;
  void ForEach(Visitor visit) const { ForEachAt("", SessionId(), visit); }
  // The same for the watches at or below `path` and the recursive ones above
  // it, and only for `session` unless that is none. Others are not looked at.
  void ForEachAt(absl::string_view path, SessionId session,
                 Visitor visit) const;

  // Number of pairs of session and path.
  size_t size() const { return size_; }
  size_t num_paths() const { return num_paths_; }
  size_t num_sessions() const { return by_session_.size(); }
  // Estimates of the memory that all watches take, and that a session's would
  // take alone.
  size_t bytes() const;
  size_t BytesOf(SessionId session) const;

 private:
  using Kinds = uint8_t;
  struct Watch {
    SessionId session;
    Kinds kinds = 0;
    uint32_t generation = 0;  // of the OfSession that lists it

    bool operator<(const Watch& other) const {
      return kinds != other.kinds ? kinds < other.kinds
                                  : session < other.session;
    }
  };
  // Holds one entry for each session. Entries with the same kinds are adjacent,
  // so that an event can skip a whole group that it does not fire.
  using OnPath = absl::btree_set<Watch>;
  using ByPath = absl::flat_hash_map<std::string, OnPath>;
  using Visited = absl::flat_hash_set<std::pair<absl::string_view, Kinds>>;

  struct OfSession {
    absl::btree_set<std::string> paths;
    size_t path_bytes = 0;
    // Tells its watches from those of the same session that were removed.
    uint32_t generation = 0;
  };

  // Returns the position after the group with `kinds`, which must exist.
  static OnPath::const_iterator EndOfGroup(const OnPath& on_path, Kinds kinds);
  // Returns the session's entry, even a removed one, or else the end.
  static OnPath::const_iterator FindSession(const OnPath& on_path,
                                            SessionId session);

  ByPath& ShardOf(absl::string_view path);
  const OnPath* FindPath(absl::string_view path) const;
  // Returns the kinds that the session has on `path`; 0 if it has none.
  Kinds KindsOf(SessionId session, absl::string_view path) const;
  bool IsRemoved(const Watch& watch) const;
  // Erases the pair from `by_path_` if it is of this generation.
  void Erase(SessionId session, absl::string_view path, uint32_t generation);

  static Kinds Bit(WatchKind kind) { return static_cast<Kinds>(kind); }
  // Adds to `fired` the sessions on `path` that have one of `firing`, and takes
  // `spent`, a subset of `firing`, from them. The added sessions are sorted.
  void Collect(absl::string_view path, Kinds firing, Kinds spent,
               std::vector<SessionId>& fired);
  // Fires one-shot watches by `event`, and the others by a gap. Paths that were
  // visited for the same kinds have nobody left to tell.
  void FireGaps(const TreeEvent& event, Visited& visited,
                std::vector<WatchFiring>& firings);
  absl::Status Take(SessionId session, absl::string_view path, Kinds kinds);
  void Forget(SessionId session, absl::string_view path);

  // One table of millions of paths would take a second to grow.
  std::array<ByPath, 64> by_path_;
  absl::btree_map<SessionId, OfSession> by_session_;
  std::deque<std::pair<SessionId, OfSession>> removed_;  // still in `by_path_`
  uint32_t last_generation_ = 0;
  size_t num_paths_ = 0;
  size_t size_ = 0;
  size_t path_bytes_ = 0;     // of all pairs
  AncestorFilter recursive_;  // the paths of pairs that have kRecursive
};

}  // namespace quorate::tree

#endif  // QUORATE_COORD_TREE_WATCHES_H_
