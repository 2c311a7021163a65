// PendingState: the applied state as it will be once all outstanding txns are
// applied too.
//
// It keeps only what checks look at, and only of what outstanding txns change;
// the rest is read from the state machine. Each change belongs to a zxid and is
// dropped once the state machine has applied that zxid. Not thread-safe. The
// state machine must outlive it.

#ifndef QUORATE_COORD_TREE_TXN_PENDING_STATE_H_
#define QUORATE_COORD_TREE_TXN_PENDING_STATE_H_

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
#include "absl/container/node_hash_map.h"
#include "absl/functional/function_ref.h"
#include "absl/strings/string_view.h"
#include "coord/tree/acl.h"
#include "coord/tree/path.h"
#include "coord/tree/quota.h"
#include "coord/tree/session_id.h"
#include "coord/tree/stat.h"
#include "coord/tree/state_machine.h"

namespace quorate::tree {

struct PendingNode {
  Zxid czxid;
  int32_t version = 0;
  int32_t aversion = 0;
  int32_t creations = 0;
  int64_t num_children = 0;
  int64_t ephemeral_owner = 0;
  int64_t mtime_ms = 0;
  int64_t data_bytes = 0;
  AclPtr acl;
  std::optional<QuotaLimits> limits;  // if it holds those of a quota
};

class PendingState {
 public:
  explicit PendingState(const StateMachine& state) : state_(state) {}

  // Nothing if there is none.
  std::optional<PendingNode> Find(absl::string_view path) const;
  // False also for a session that is closing.
  bool HasSession(SessionId session) const;
  // Its opening is outstanding.
  bool IsOpening(SessionId session) const;
  // It is closing, and no step of that is outstanding.
  bool AwaitsNextDrain(SessionId session) const;

  // These three add the work of their result (work.h) to `work`.
  //
  // Returns the session's ephemerals, or some once `work` exceeds `max_work`.
  std::vector<std::string> EphemeralsOf(SessionId session, size_t max_work,
                                        size_t& work) const;
  // Returns `path` and what is below, sorted, or nullopt if `work` would exceed
  // kMaxSubtreeWork.
  std::optional<std::vector<std::string>> Subtree(absl::string_view path,
                                                  size_t& work);
  // Returns whether `holds` is true of the ACL of each znode at or below
  // `path`, or nullopt if `work` would exceed kMaxSubtreeWork.
  std::optional<bool> HoldsForAcls(absl::string_view path,
                                   absl::FunctionRef<bool(const Acl&)> holds,
                                   size_t& work) const;

  // The ACLs of the applied state.
  const AclTable& acls() const { return state_.tree().acls(); }

  // False: no request can meet a quota.
  bool MayHaveQuotas() const;
  QuotaUsage UsageOf(absl::string_view path);

  // Begins the changes of one txn, which end with Keep() or RollBack(); the
  // latter undoes them. REQUIRES: zxids grow from Keep() to Keep().
  void Begin(Zxid zxid) { zxid_ = zxid; }
  Zxid zxid() const { return zxid_; }  // of the txn that was begun last
  void Put(absl::string_view path, PendingNode node);
  void Remove(absl::string_view path);
  void Keep() { replaced_.clear(); }
  void RollBack();
  // Outside of Begin() and Keep(): these cannot be rolled back.
  void OpenSession(Zxid zxid, SessionId session);
  void CloseSession(Zxid zxid, SessionId session);

  // Drops what belongs to zxids up to `zxid`.
  void DropUpTo(Zxid zxid);
  // Number of changes held.
  size_t size() const { return changes_.size() + session_changes_.size(); }

 private:
  struct Entry {
    std::optional<PendingNode> node;  // nothing: deleted
    size_t changes = 0;               // of changes_, those of this path
    bool comes_or_goes = false;       // in coming_or_going_
    bool is_quota = false;            // counted in quotas_

    int64_t owner() const { return node ? node->ephemeral_owner : 0; }
  };
  // By path. Entries stay where they are.
  using Entries = absl::node_hash_map<std::string, Entry>;
  struct Change {
    Zxid zxid;
    Entries::value_type* entry;
    QuotaUsage usage;   // what was added
    size_t index_work;  // 0 once it is indexed, or if it needs no indexing
  };
  struct SessionChange {
    Zxid zxid;
    SessionId session;
    bool open = false;
  };

  void Write(absl::string_view path, std::optional<PendingNode> node);
  // Indexes the oldest changes until at most `max_work` is left to do.
  void IndexDownTo(size_t max_work);
  void Unindex(const Change& change);
  // A change of `entry` is dropped, and with its last one the entry itself.
  void Release(Entries::value_type& entry);
  // Keep `owned_` in step with an entry that has come, or is about to go.
  void AddOwned(const Entries::value_type& entry);
  void RemoveOwned(const Entries::value_type& entry);
  void AddUsage(absl::string_view path, const QuotaUsage& usage);
  static PendingNode NodeOf(const Tree& tree, absl::string_view path,
                            const Znode& node);

  const StateMachine& state_;
  Zxid zxid_;
  Entries entries_;
  // Of entries_, those that have an owner, and their paths.
  absl::btree_set<std::pair<int64_t, std::string>> owned_;
  size_t quotas_ = 0;           // of entries_, those at or below kQuotaPath
  std::deque<Change> changes_;  // by zxid
  // What the last changes_, since Begin(), have replaced.
  std::vector<std::optional<PendingNode>> replaced_;
  absl::btree_map<SessionId, SessionChange> sessions_;
  std::deque<SessionChange> session_changes_;  // by zxid

  // Only quotas and recursive deletes read these two indexes, so most changes
  // are dropped before they have to be indexed.
  absl::flat_hash_map<std::string, QuotaUsage> usage_;
  // Paths of entries that were created or deleted, in the tree's order.
  absl::btree_set<absl::string_view, PathLess> coming_or_going_;
  size_t num_indexed_ = 0;  // so many of the first changes_ are indexed
  size_t index_work_ = 0;   // the sum over changes_
};

}  // namespace quorate::tree

#endif  // QUORATE_COORD_TREE_TXN_PENDING_STATE_H_
