#include "tools/subtree/last_deletion.h"

#include <algorithm>
#include <variant>

#include "absl/functional/function_ref.h"
#include "absl/hash/hash.h"
#include "coord/tree/acl.h"
#include "coord/tree/node_kind.h"
#include "coord/tree/path.h"
#include "tools/subtree/import_login.h"

namespace quorate::tools {
namespace {

// Further znodes count as lost even if they return.
constexpr size_t kMaxFollowedZnodes = 1'000'000;

// Visits the txn's body, or each operation of its multi, if that is an `Op`.
template <typename Op, typename Visit>
void ForEachOp(const tree::Txn& txn, const Visit& visit) {
  if (const auto* only = std::get_if<Op>(&txn.body)) visit(*only);
  if (const auto* multi = std::get_if<tree::MultiTxn>(&txn.body)) {
    for (const tree::MultiOpTxn& each : multi->ops) {
      if (const auto* op = std::get_if<Op>(&each)) visit(*op);
    }
  }
}

// Visits the persistent znodes at and below `root` that `txn` deletes.
void ForEachDeleted(
    const tree::Txn& txn, const tree::Tree& before, const std::string& root,
    absl::FunctionRef<void(const std::string&, const tree::Znode&)> visit) {
  const auto take = [&](const std::string& path) {
    const tree::Znode* node =
        tree::IsAtOrBelow(path, root) ? before.Find(path) : nullptr;
    if (node != nullptr &&
        tree::KindOf(node->ephemeral_owner()) != tree::NodeKind::kEphemeral)
      visit(path, *node);
  };
  ForEachOp<tree::DeleteTxn>(txn, [&](const auto& op) { take(op.path); });
  if (const auto* swept = std::get_if<tree::DeleteContainerTxn>(&txn.body))
    take(swept->path);
  const auto* all = std::get_if<tree::DeleteRecursiveTxn>(&txn.body);
  if (all == nullptr || !Changes(txn, root)) return;
  const std::string& top =
      tree::IsAtOrBelow(root, all->path) ? root : all->path;
  for (const tree::Znode* node = before.Find(top); node != nullptr;
       node = tree::Tree::Next(*node)) {
    const std::string path = node->Path();
    if (!tree::IsAtOrBelow(path, top)) break;
    take(path);
  }
}

// If `root` is missing, its nearest ancestor shows whether it may have gone.
bool ChildrenChangedAfter(consensus::Zxid zxid, const tree::Tree& now,
                          absl::string_view root) {
  absl::string_view path = root;
  while (now.Find(path) == nullptr) path = tree::ParentPath(path);
  const tree::Znode* node = now.Find(path);
  while (node->pzxid() <= zxid) {
    node = tree::Tree::Next(*node);
    if (node == nullptr || !tree::IsAtOrBelow(node->Path(), root)) return false;
  }
  return true;
}

bool OnlyDeletes(const tree::TxnBody& body) {
  if (const auto* multi = std::get_if<tree::MultiTxn>(&body)) {
    return std::ranges::all_of(multi->ops, [](const tree::MultiOpTxn& op) {
      return std::holds_alternative<tree::DeleteTxn>(op);
    });
  }
  return std::holds_alternative<tree::DeleteTxn>(body) ||
         std::holds_alternative<tree::DeleteRecursiveTxn>(body);
}

size_t HashOfZnode(absl::string_view path, absl::string_view data) {
  return absl::HashOf(path, data);
}

size_t HashOfZnodePath(absl::string_view path) { return absl::HashOf(path); }

// It leaves out the login that an undo adds to an ACL until it has finished.
size_t HashOfContent(absl::string_view data, bool null_data,
                     const tree::Acl& acl) {
  size_t hash = absl::HashOf(data, null_data);
  for (const auto& [permissions, who] : acl) {
    if (who.scheme != "digest" || !who.id.starts_with(kImportLoginPrefix))
      hash = absl::HashOf(hash, permissions, who.scheme, who.id);
  }
  return hash;
}

// A version that stood for other content must not be used again.
int32_t VersionAfter(int32_t saved, int32_t seen) {
  return seen > saved ? std::min(seen, INT32_MAX - 1) + 1 : saved;
}

struct ChangesPath {
  template <typename Body>
  bool operator()(const Body& txn) const {
    if constexpr (requires { txn.path; }) {
      return tree::IsAtOrBelow(txn.path, path);
    }
    return false;
  }
  bool operator()(const tree::CheckTxn&) const { return false; }
  bool operator()(const tree::ErrorTxn&) const { return false; }
  bool operator()(const tree::DeleteRecursiveTxn& txn) const {
    return tree::IsAtOrBelow(txn.path, path) ||
           tree::IsAtOrBelow(path, txn.path);
  }
  bool operator()(const tree::MultiTxn& txn) const {
    return std::ranges::any_of(txn.ops, [this](const tree::MultiOpTxn& op) {
      return std::visit(*this, op);
    });
  }

  absl::string_view path;
};

}  // namespace

bool Changes(const tree::Txn& txn, absl::string_view path) {
  return std::visit(ChangesPath{path}, txn.body);
}

bool Deletes(const tree::Txn& txn, absl::string_view path) {
  if (const auto* all = std::get_if<tree::DeleteRecursiveTxn>(&txn.body))
    return tree::IsAtOrBelow(path, all->path);
  if (const auto* swept = std::get_if<tree::DeleteContainerTxn>(&txn.body))
    return swept->path == path;
  bool deletes = false;
  ForEachOp<tree::DeleteTxn>(
      txn, [&](const auto& op) { deletes |= op.path == path; });
  return deletes;
}

size_t DeletionFinder::ContinueDeletion(consensus::Zxid zxid,
                                        const tree::Txn& txn) {
  const auto [entry, is_new] = open_.try_emplace(txn.session.value);
  OpenDeletion& open = entry->second;
  if (is_new) {
    open = {deletions_.size(), txn.time_ms, changes_ - 1};
    deletions_.push_back({.first = zxid,
                          .time_ms = txn.time_ms,
                          .session = txn.session.value,
                          .txns = 1});
  }
  Deletion& deletion = deletions_[open.index];
  deletion.other_txns = changes_ - open.changes_before - deletion.txns;
  return open.index;
}

void DeletionFinder::NoteReturn(const tree::CreateTxn& create) {
  const auto taken = taken_by_.find(HashOfZnode(create.path, create.data));
  if (taken == taken_by_.end()) return;
  const size_t index = taken->second;
  --deletions_[index].znodes;
  taken_by_.erase(taken);
  if (create.restored && last_ && index >= *last_ && index < first_later_)
    undone_.insert(HashOfZnodePath(create.path));
}

void DeletionFinder::Observe(consensus::Zxid zxid, const tree::Txn& txn,
                             const tree::Tree& before) {
  if (first_ms_ && zxid != observed_.Next())
    has_missed_ |= ChildrenChangedAfter(observed_, before, path_);
  observed_ = zxid;
  if (!first_ms_) first_ms_ = txn.time_ms;
  if (!Changes(txn, path_)) return;
  ++changes_;
  if (const auto open = open_.find(txn.session.value); open != open_.end()) {
    if (txn.time_ms - std::exchange(open->second.last_ms, txn.time_ms) >
        Deletion::kMaxPauseMs) {
      open_.erase(open);
    } else {
      ++deletions_[open->second.index].txns;
    }
  }
  const bool is_sweep =
      std::holds_alternative<tree::DeleteContainerTxn>(txn.body);
  bool takes_root = false;
  ForEachDeleted(txn, before, path_,
                 [&](const std::string& path, const tree::Znode& node) {
                   const bool is_new =
                       undone_.erase(HashOfZnodePath(path)) == 0;
                   if (is_sweep && path != path_) return;
                   const size_t index = ContinueDeletion(zxid, txn);
                   ++deletions_[index].znodes;
                   deletions_[index].takes_new |= is_new;
                   if (taken_by_.size() < kMaxFollowedZnodes)
                     taken_by_[HashOfZnode(path, node.data())] = index;
                   if (path != path_) return;
                   deletions_[index].takes_root = takes_root = true;
                   last_ = index;
                 });
  if (takes_root) {
    // What any session deletes from now on belongs to another installation.
    open_.clear();
    first_later_ = deletions_.size();
  }
  ForEachOp<tree::CreateTxn>(txn, [&](const auto& op) { NoteReturn(op); });
  // Writes without a session may come from different clients.
  if (txn.session.IsNone() || !OnlyDeletes(txn.body) || Deletes(txn, path_))
    open_.erase(txn.session.value);
}

std::vector<Deletion> DeletionFinder::Later() const {
  return {deletions_.begin() + static_cast<ptrdiff_t>(first_later_),
          deletions_.end()};
}

std::vector<Deletion> DeletionFinder::Earlier() const {
  std::vector<Deletion> earlier;
  for (size_t i = 0; i < last_.value_or(0); ++i) {
    if (deletions_[i].znodes > 0) earlier.push_back(deletions_[i]);
  }
  return earlier;
}

bool DeletionFinder::IsAmbiguous() const {
  if (std::ranges::any_of(Later(), &Deletion::takes_new)) return true;
  const std::vector<Deletion> earlier = Earlier();
  if (earlier.size() != 1) return !earlier.empty();
  const Deletion& only = earlier.front();
  return only.znodes > 1 || only.takes_root || only.session == last()->session;
}

bool DeletionFinder::MayHaveBegunEarlier() const {
  return last() != nullptr && last()->txns > 1 &&
         last()->time_ms - Deletion::kMaxPauseMs <= first_ms_;
}

void LaterChanges::Observe(const tree::Txn& txn, const tree::Tree& before) {
  ForEachDeleted(txn, before, root_,
                 [&](const std::string& path, const tree::Znode& node) {
                   if (node.version() <= 0 && node.aversion() <= 0 &&
                       node.creations() <= 0)
                     return;
                   Highest& seen = highest_[HashOfZnodePath(path)];
                   seen.version = std::max(seen.version, node.version());
                   seen.aversion = std::max(seen.aversion, node.aversion());
                   seen.sequence = std::max(seen.sequence, node.creations());
                 });
  const auto* create = std::get_if<tree::CreateTxn>(&txn.body);
  if (create != nullptr && create->restored &&
      (tree::IsAtOrBelow(create->path, root_) ||
       tree::IsAtOrBelow(root_, create->path))) {
    restored_[HashOfZnodePath(create->path)] =
        HashOfContent(create->data, create->null_data, create->acl);
  }
  // A restored container can be swept away before its children are back.
  const auto* swept = std::get_if<tree::DeleteContainerTxn>(&txn.body);
  if (swept != nullptr) restored_.erase(HashOfZnodePath(swept->path));
}

void LaterChanges::RaiseCounters(absl::string_view path,
                                 client::Restoration& saved) const {
  const auto found = highest_.find(HashOfZnodePath(path));
  if (found == highest_.end()) return;
  const Highest& seen = found->second;
  // A counter that has wrapped around is negative, and 0 means "not seen".
  if (seen.version > 0)
    saved.version = VersionAfter(saved.version, seen.version);
  if (seen.aversion > 0)
    saved.aversion = VersionAfter(saved.aversion, seen.aversion);
  if (seen.sequence > 0)
    saved.sequence = std::max(saved.sequence, seen.sequence);
}

bool LaterChanges::WasRestored(const client::Create& saved) const {
  const auto found = restored_.find(HashOfZnodePath(saved.path));
  if (found == restored_.end()) return false;
  tree::Acl acl;
  for (const client::AclEntry& entry : saved.acl)
    acl.push_back({entry.permissions, {entry.scheme, entry.id}});
  const bool null_data = saved.restoration && saved.restoration->null_data;
  return found->second == HashOfContent(saved.data, null_data, acl);
}

}  // namespace quorate::tools
