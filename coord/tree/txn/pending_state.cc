#include "coord/tree/txn/pending_state.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/string_view.h"
#include "coord/tree/txn/work.h"

namespace quorate::tree {

PendingNode PendingState::NodeOf(const Tree& tree, absl::string_view path,
                                 const Znode& node) {
  PendingNode pending;
  pending.czxid = node.czxid();
  pending.version = node.version();
  pending.aversion = node.aversion();
  pending.creations = node.creations();
  pending.num_children = static_cast<int64_t>(node.num_children());
  pending.ephemeral_owner = node.ephemeral_owner();
  pending.mtime_ms = node.mtime_ms();
  pending.data_bytes = static_cast<int64_t>(node.data().size());
  pending.acl = tree.AclOf(node);
  if (!PathOfQuotaLimits(path).empty()) {
    pending.limits = ParseQuotaLimits(node.data());
  }
  return pending;
}

std::optional<PendingNode> PendingState::Find(absl::string_view path) const {
  const auto found = entries_.find(path);
  if (found != entries_.end()) return found->second.node;
  const Znode* node = state_.tree().Find(path);
  if (node == nullptr) return std::nullopt;
  return NodeOf(state_.tree(), path, *node);
}

bool PendingState::HasSession(SessionId session) const {
  const auto found = sessions_.find(session);
  if (found != sessions_.end()) return found->second.open;
  const Session* applied = state_.sessions().Find(session);
  return applied != nullptr && !applied->is_closing;
}

bool PendingState::AwaitsNextDrain(SessionId session) const {
  const Session* applied = state_.sessions().Find(session);
  return applied != nullptr && applied->is_closing &&
         !sessions_.contains(session);
}

bool PendingState::IsOpening(SessionId session) const {
  const auto found = sessions_.find(session);
  return found != sessions_.end() && found->second.open;
}

std::vector<std::string> PendingState::EphemeralsOf(SessionId session,
                                                    size_t max_work,
                                                    size_t& work) const {
  std::vector<std::string> paths;
  if (const Tree::PathSet* applied = state_.tree().EphemeralsOf(session)) {
    for (const std::string& path : *applied) {
      if (work > max_work) break;
      if (!entries_.contains(path)) work += PathWork(paths.emplace_back(path));
    }
  }
  auto owned = owned_.lower_bound(std::make_pair(session.value, std::string()));
  for (; owned != owned_.end() && owned->first == session.value; ++owned) {
    if (work > max_work) break;
    work += PathWork(paths.emplace_back(owned->second));
  }
  return paths;
}

std::optional<std::vector<std::string>> PendingState::Subtree(
    absl::string_view path, size_t& work) {
  IndexDownTo(0);
  std::vector<std::string> paths;
  const Znode* node = state_.tree().Find(path);
  for (uint32_t left = node ? node->descendants() + 1 : 0; left > 0; --left) {
    std::string each = node->Path();
    if (!coming_or_going_.contains(each)) {
      work += PathWork(paths.emplace_back(std::move(each)));
    }
    if (work > kMaxSubtreeWork) return std::nullopt;
    node = Tree::Next(*node);
  }
  const auto applied = std::ssize(paths);
  for (auto each = coming_or_going_.lower_bound(path);
       each != coming_or_going_.end() && IsAtOrBelow(*each, path); ++each) {
    if (entries_.find(*each)->second.node) {
      work += PathWork(paths.emplace_back(*each));
    }
    if (work > kMaxSubtreeWork) return std::nullopt;
  }
  std::inplace_merge(paths.begin(), paths.begin() + applied, paths.end(),
                     PathLess());
  return paths;
}

std::optional<bool> PendingState::HoldsForAcls(
    absl::string_view path, absl::FunctionRef<bool(const Acl&)> holds,
    size_t& work) const {
  const auto may_visit = [&work](size_t count) {
    if (work + count / kVisitsPerWork > kMaxSubtreeWork) return false;
    work += count / kVisitsPerWork;
    return true;
  };
  if (!may_visit(entries_.size())) return std::nullopt;
  for (const auto& [each, entry] : entries_) {
    if (entry.node && IsAtOrBelow(each, path) && !holds(*entry.node->acl))
      return false;
  }
  const Tree& tree = state_.tree();
  const Znode* top = tree.Find(path);
  if (top == nullptr) return true;
  // A large tree has far fewer distinct ACLs than znodes.
  if (tree.num_acls() < top->descendants() && may_visit(tree.num_acls()) &&
      tree.acls().HoldsForAll(holds)) {
    return true;
  }
  if (!may_visit(top->descendants())) return std::nullopt;
  std::optional<AclTable::Id> last_held;
  for (std::vector<const Znode*> left = {top}; !left.empty();) {
    const Znode& node = *left.back();
    left.pop_back();
    if (const Znode::Children* children = node.children()) {
      left.insert(left.end(), children->begin(), children->end());
    }
    if (node.acl() == last_held || holds(*tree.AclOf(node))) {
      last_held = node.acl();
    } else if (!entries_.contains(node.Path())) {
      return false;
    }
  }
  return true;
}

bool PendingState::MayHaveQuotas() const {
  return state_.tree().has_quotas() || quotas_ > 0;
}

QuotaUsage PendingState::UsageOf(absl::string_view path) {
  IndexDownTo(0);
  QuotaUsage usage = state_.tree().UsageOf(path);
  const auto found = usage_.find(path);
  if (found != usage_.end()) {
    usage.count += found->second.count;
    usage.bytes += found->second.bytes;
  }
  return usage;
}

void PendingState::Put(absl::string_view path, PendingNode node) {
  Write(path, std::move(node));
}

void PendingState::Remove(absl::string_view path) { Write(path, std::nullopt); }

void PendingState::Write(absl::string_view path,
                         std::optional<PendingNode> node) {
  const auto [found, inserted] = entries_.try_emplace(path);
  Entry& entry = found->second;
  QuotaUsage usage = {int64_t{node.has_value()}, node ? node->data_bytes : 0};
  if (!inserted) {
    RemoveOwned(*found);
    usage.count -= int64_t{entry.node.has_value()};
    usage.bytes -= entry.node ? entry.node->data_bytes : 0;
  } else {
    entry.is_quota = IsAtOrBelow(path, kQuotaPath);
    if (entry.is_quota) ++quotas_;
    if (const Znode* applied = state_.tree().Find(path)) {
      usage.count -= 1;
      usage.bytes -= static_cast<int64_t>(applied->data().size());
    }
  }
  replaced_.push_back(std::exchange(entry.node, std::move(node)));
  AddOwned(*found);
  ++entry.changes;
  const size_t work = usage.count == 0 && usage.bytes == 0 ? 0 : PathWork(path);
  changes_.push_back({zxid_, &*found, usage, work});
  index_work_ += work;
  // The request that next needs the indexes must not inherit unbounded work.
  IndexDownTo(kStepWork);
}

void PendingState::IndexDownTo(size_t max_work) {
  while (index_work_ > max_work) {
    Change& change = changes_[num_indexed_++];
    index_work_ -= std::exchange(change.index_work, 0);
    auto& [path, entry] = *change.entry;
    AddUsage(path, change.usage);
    if (change.usage.count != 0 && !entry.comes_or_goes) {
      entry.comes_or_goes = true;
      coming_or_going_.insert(path);
    }
  }
}

void PendingState::Unindex(const Change& change) {
  index_work_ -= change.index_work;
  if (change.index_work > 0) return;
  AddUsage(change.entry->first, {-change.usage.count, -change.usage.bytes});
}

void PendingState::Release(Entries::value_type& entry) {
  const auto& [path, state] = entry;
  if (--entry.second.changes > 0) return;
  RemoveOwned(entry);
  if (state.comes_or_goes) coming_or_going_.erase(path);
  if (state.is_quota) --quotas_;
  entries_.erase(entries_.find(path));
}

void PendingState::AddOwned(const Entries::value_type& entry) {
  const auto& [path, state] = entry;
  if (state.owner() != 0) owned_.emplace(state.owner(), path);
}

void PendingState::RemoveOwned(const Entries::value_type& entry) {
  const auto& [path, state] = entry;
  if (state.owner() != 0) owned_.erase(std::make_pair(state.owner(), path));
}

void PendingState::AddUsage(absl::string_view path, const QuotaUsage& usage) {
  if (usage.count == 0 && usage.bytes == 0) return;
  ForEachPrefix(path, [&](absl::string_view prefix) {
    const auto [found, inserted] = usage_.try_emplace(prefix);
    found->second.count += usage.count;
    found->second.bytes += usage.bytes;
    if (found->second.count == 0 && found->second.bytes == 0) {
      usage_.erase(found);
    }
  });
}

void PendingState::RollBack() {
  for (; !replaced_.empty(); replaced_.pop_back()) {
    const Change change = changes_.back();
    changes_.pop_back();
    num_indexed_ = std::min(num_indexed_, changes_.size());
    Unindex(change);
    RemoveOwned(*change.entry);
    change.entry->second.node = std::move(replaced_.back());
    AddOwned(*change.entry);
    Release(*change.entry);
  }
}

void PendingState::OpenSession(Zxid zxid, SessionId session) {
  session_changes_.push_back({zxid, session, true});
  sessions_[session] = session_changes_.back();
}

void PendingState::CloseSession(Zxid zxid, SessionId session) {
  session_changes_.push_back({zxid, session, false});
  sessions_[session] = session_changes_.back();
}

void PendingState::DropUpTo(Zxid zxid) {
  for (; !changes_.empty() && changes_.front().zxid <= zxid;
       changes_.pop_front()) {
    const Change& change = changes_.front();
    if (num_indexed_ > 0) --num_indexed_;
    Unindex(change);
    Release(*change.entry);
  }
  for (; !session_changes_.empty() && session_changes_.front().zxid <= zxid;
       session_changes_.pop_front()) {
    const auto entry = sessions_.find(session_changes_.front().session);
    if (entry != sessions_.end() && entry->second.zxid <= zxid) {
      sessions_.erase(entry);
    }
  }
}

}  // namespace quorate::tree
