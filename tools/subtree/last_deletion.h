// What the txns around the last deletion of a subtree mean for its undo. Pure:
// each class is shown txns in order, with the tree from before each of them.

#ifndef QUORATE_TOOLS_SUBTREE_LAST_DELETION_H_
#define QUORATE_TOOLS_SUBTREE_LAST_DELETION_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "absl/container/flat_hash_set.h"
#include "absl/strings/string_view.h"
#include "coord/base/zxid.h"
#include "coord/client/types.h"
#include "coord/tree/tree.h"
#include "coord/tree/txn/txn.h"

namespace quorate::tools {

// Whether the txn writes a znode at or below `path`, or recursively deletes an
// ancestor. The end of a session does not name its ephemerals, so it is false.
bool Changes(const tree::Txn& txn, absl::string_view path);

// Whether `txn` deletes `path`, or an ancestor with all that is below it.
bool Deletes(const tree::Txn& txn, absl::string_view path);

// ZooKeeper's clients delete a subtree znode by znode. So a deletion consists
// of the deletes that one session made in a row, without a pause.
struct Deletion {
  static constexpr int64_t kMaxPauseMs = 2'000;

  consensus::Zxid first;
  int64_t time_ms = 0;  // of `first`
  int64_t session = 0;
  size_t txns = 0;
  // How often other sessions changed the subtree while it was being deleted.
  size_t other_txns = 0;
  // The persistent znodes that it took, and that have not returned as they
  // were.
  size_t znodes = 0;
  bool takes_root = false;
  // It took a znode that no undo of the root's last deletion had brought back.
  bool takes_new = false;
};

// Collects the deletions in a subtree, and finds the last one of its root.
class DeletionFinder {
 public:
  explicit DeletionFinder(std::string path) : path_(std::move(path)) {}

  void Observe(consensus::Zxid zxid, const tree::Txn& txn,
               const tree::Tree& before);

  // The last deletion of the root, or nullptr.
  const Deletion* last() const { return last_ ? &deletions_[*last_] : nullptr; }
  // The earlier deletions whose znodes an undo of last() would leave out,
  // oldest first. REQUIRES: there is a last().
  std::vector<Deletion> Earlier() const;
  // The deletions after last(), oldest first. They have left the root in place.
  std::vector<Deletion> Later() const;
  // Whether last() may not be the mistake. An earlier deletion may be a first
  // attempt at it; only a single znode that another session deleted passes for
  // ordinary work. A later one that takes new znodes is a more recent loss.
  bool IsAmbiguous() const;
  // Whether last() may continue deletes from before the first observed txn.
  bool MayHaveBegunEarlier() const;
  // Whether it was shown the txns up to `zxid`, without a gap in which the
  // subtree may have lost a znode.
  bool HasSeenAllUpTo(consensus::Zxid zxid) const {
    return observed_ >= zxid && !has_missed_;
  }

 private:
  struct OpenDeletion {
    size_t index = 0;  // in deletions_
    int64_t last_ms = 0;
    size_t changes_before = 0;
  };

  size_t ContinueDeletion(consensus::Zxid zxid, const tree::Txn& txn);
  void NoteReturn(const tree::CreateTxn& create);

  const std::string path_;
  std::vector<Deletion> deletions_;
  std::optional<size_t> last_;
  size_t first_later_ = 0;                // in deletions_
  std::map<int64_t, OpenDeletion> open_;  // by session
  size_t changes_ = 0;
  std::optional<int64_t> first_ms_;
  consensus::Zxid observed_;
  bool has_missed_ = false;
  // The deletion that took each znode, by a hash of its path and data.
  absl::flat_hash_map<size_t, size_t> taken_by_;
  // The hashes of the paths that an undo of last() has brought back.
  absl::flat_hash_set<size_t> undone_;
};

// Follows a subtree and its ancestors through the txns after the moment that is
// to be restored. It keeps only hashes, to save memory.
class LaterChanges {
 public:
  explicit LaterChanges(std::string root) : root_(std::move(root)) {}

  void Observe(const tree::Txn& txn, const tree::Tree& before);

  // Raises saved counters to the highest that a znode of this path had when it
  // was deleted.
  void RaiseCounters(absl::string_view path, client::Restoration& saved) const;
  // Whether the latest undo or import of this path has brought the znode back
  // with this data and ACL.
  bool WasRestored(const client::Create& saved) const;

 private:
  struct Highest {
    int32_t version = 0;
    int32_t aversion = 0;
    int32_t sequence = 0;
  };

  const std::string root_;
  absl::flat_hash_map<size_t, Highest> highest_;  // unless all are 0
  absl::flat_hash_map<size_t, size_t> restored_;  // a hash of the content
};

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_SUBTREE_LAST_DELETION_H_
