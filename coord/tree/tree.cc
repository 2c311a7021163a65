#include "coord/tree/tree.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/string_view.h"
#include "coord/base/server_guard.h"
#include "coord/tree/footprint.h"
#include "coord/tree/node_kind.h"

namespace quorate::tree {
namespace {

// Cuts the first name off `rest`, which is "" or starts with "/".
absl::string_view TakeName(absl::string_view& rest) {
  rest.remove_prefix(1);
  const absl::string_view name = rest.substr(0, rest.find('/'));
  rest.remove_prefix(name.size());
  return name;
}

const Znode* ChildOf(const Znode& node, absl::string_view name) {
  const Znode::Children* children = node.children();
  if (children == nullptr) return nullptr;
  const auto found = children->find(name);
  return found == children->end() ? nullptr : *found;
}

bool MayHaveChildren(const Znode& node) {
  return KindOf(node.ephemeral_owner()) != NodeKind::kEphemeral;
}

// A txn does not say whether a create was sequential, but the name shows it.
bool HasHighSequence(absl::string_view path, int32_t parent_creations) {
  return (parent_creations >= Tree::kHighSequence || parent_creations < 0) &&
         absl::EndsWith(path, SequenceSuffix(parent_creations));
}

// The first child of `node` whose name is greater, or what follows them all.
const Znode* NextBehind(const Znode* node, absl::string_view name) {
  while (node != nullptr) {
    if (const Znode::Children* children = node->children()) {
      const auto found = children->upper_bound(name);
      if (found != children->end()) return *found;
    }
    name = node->name();
    node = node->parent();
  }
  return nullptr;
}

}  // namespace

Tree::Tree() : root_(Znode::Make("", "", nullptr)) {
  root_->acl_ = acls_.Add(OpenAcl());
  Rehash(kRootPath, *root_);
  for (const char* path : {kSystemPath, kQuotaPath, kConfigPath}) {
    Znode& node = *Link(*FindMutable(ParentPath(path)), BaseName(path), "");
    const bool is_config = absl::string_view(path) == kConfigPath;
    node.acl_ = acls_.Add(is_config ? ReadOnlyAcl() : OpenAcl());
    Rehash(path, node);
  }
}

Tree::~Tree() {
  // Without recursion, as a path can be deep.
  std::vector<Znode*> doomed = {root_.release()};
  while (!doomed.empty()) {
    const Znode::Ptr node(doomed.back());
    doomed.pop_back();
    if (node->children() == nullptr) continue;
    doomed.insert(doomed.end(), node->children()->begin(),
                  node->children()->end());
  }
}

const Znode* Tree::Find(absl::string_view path) const {
  if (path == kRootPath) return root_.get();
  if (path.empty() || path[0] != '/') return nullptr;
  if (const Znode* recent = recent_.Find(path)) return recent;
  // Siblings are often used together, so their parent is remembered too.
  const size_t slash = path.rfind('/');
  const Znode* parent =
      slash == 0 ? root_.get() : FindFromRoot(path.substr(0, slash));
  if (parent == nullptr) return nullptr;
  const Znode* node = ChildOf(*parent, path.substr(slash + 1));
  if (node != nullptr) recent_.Remember(path, *node);
  return node;
}

const Znode* Tree::FindFromRoot(absl::string_view path) const {
  if (const Znode* recent = recent_.Find(path)) return recent;
  const Znode* node = root_.get();
  absl::string_view rest = path;
  while (node != nullptr && !rest.empty()) {
    node = ChildOf(*node, TakeName(rest));
  }
  if (node != nullptr) recent_.Remember(path, *node);
  return node;
}

Znode* Tree::FindMutable(absl::string_view path) {
  return const_cast<Znode*>(Find(path));
}

NodeImage Tree::ImageOf(absl::string_view path, const Znode& node) const {
  NodeImage image;
  image.path = std::string(path);
  image.data = std::string(node.data());
  image.null_data = node.null_data();
  image.acl = AclOf(node);
  image.czxid = node.czxid();
  image.mzxid = node.mzxid();
  image.pzxid = node.pzxid();
  image.ctime_ms = node.ctime_ms();
  image.mtime_ms = node.mtime_ms();
  image.version = node.version();
  image.aversion = node.aversion();
  image.creations = node.creations();
  image.ephemeral_owner = node.ephemeral_owner();
  return image;
}

std::vector<std::string> Tree::ChildrenOf(const Znode& node) {
  std::vector<std::string> names;
  names.reserve(node.num_children());
  if (node.children() == nullptr) return names;
  for (const Znode* child : *node.children()) {
    names.emplace_back(child->name());
  }
  return names;
}

const Znode* Tree::Next(const Znode& node) { return NextBehind(&node, ""); }

const Znode* Tree::FirstAfter(absl::string_view path) const {
  absl::string_view rest = path == kRootPath ? "" : path;
  const Znode* node = root_.get();
  while (!rest.empty()) {
    const absl::string_view name = TakeName(rest);
    const Znode* child = ChildOf(*node, name);
    if (child == nullptr) return NextBehind(node, name);
    node = child;
  }
  return Next(*node);
}

const Tree::PathSet* Tree::EphemeralsOf(SessionId session) const {
  if (!On(ServerGuard::kDeleteEphemerals)) return nullptr;
  const auto found = ephemerals_.find(session);
  return found == ephemerals_.end() ? nullptr : &found->second;
}

size_t Tree::CountEphemerals() const {
  size_t count = 0;
  for (const auto& [session, paths] : ephemerals_) count += paths.size();
  return count;
}

uint64_t Tree::FootprintBytes() const {
  return root_->subtree_bytes() +
         static_cast<uint64_t>(znode_bytes_ + acls_.footprint_bytes());
}

QuotaUsage Tree::UsageOf(absl::string_view path) const {
  const Znode* node = Find(path);
  if (node == nullptr) return {};
  return {int64_t{1} + node->descendants(),
          static_cast<int64_t>(node->subtree_bytes())};
}

const Znode* Tree::Create(absl::string_view path, absl::string_view data,
                          const Acl& acl, int64_t ephemeral_owner, Zxid zxid,
                          int64_t time_ms, bool null_data) {
  const absl::string_view parent_path = ParentPath(path);
  Znode* parent = FindMutable(parent_path);
  if (parent == nullptr || path == kRootPath ||
      data.size() > Znode::kMaxDataBytes || !MayHaveChildren(*parent)) {
    return nullptr;
  }
  Observe(parent_path, *parent);
  Znode* linked = Link(*parent, BaseName(path), data);
  if (linked == nullptr) return nullptr;
  znode_bytes_ += ZnodeFootprint(path, ephemeral_owner);
  Znode& node = *linked;
  node.czxid_ = node.mzxid_ = zxid;
  node.ctime_ms_ = node.mtime_ms_ = time_ms;
  node.ephemeral_owner_ = ephemeral_owner;
  node.null_data_ = null_data;
  node.acl_ = acls_.Add(acl);
  Znode::Branch& branch = *parent->branch_;
  if (HasHighSequence(path, branch.creations) &&
      high_sequence_parents_.size() < kMaxHighSequenceParents) {
    high_sequence_parents_.emplace(parent_path);
  }
  branch.creations =
      static_cast<int32_t>(static_cast<uint32_t>(branch.creations) + 1);
  branch.pzxid = zxid;
  Rehash(parent_path, *parent);
  Rehash(path, node);
  AddToIndexes(path, node);
  return RefreshQuotas(path, &node);
}

bool Tree::Delete(absl::string_view path, Zxid zxid) {
  Znode* found = FindMutable(path);
  if (found == nullptr || found->num_children() > 0 || IsReservedPath(path)) {
    return false;
  }
  const absl::string_view parent_path = ParentPath(path);
  Znode::Branch& branch = *found->parent_;
  Znode& parent = *branch.node;
  Observe(path, *found);
  Observe(parent_path, parent);
  recent_.Forget(path);
  RemoveFromIndexes(path, *found);
  if (!high_sequence_parents_.empty()) high_sequence_parents_.erase(path);
  znode_bytes_ -= ZnodeFootprint(path, found->ephemeral_owner());
  AddToAncestors(*found, -1, -static_cast<int64_t>(found->data().size()));
  branch.children.erase(found);
  branch.child_name_bytes -= found->name().size();
  const Znode::Ptr node(found);
  acls_.Release(node->acl_);
  digest_ -= node->digest_;
  branch.pzxid = zxid;
  Rehash(parent_path, parent);
  RefreshQuotas(path, nullptr);
  return true;
}

const Znode* Tree::SetData(absl::string_view path, absl::string_view data,
                           int32_t version, Zxid zxid, int64_t time_ms,
                           bool null_data) {
  Znode* node = FindMutable(path);
  if (node == nullptr || data.size() > Znode::kMaxDataBytes) return nullptr;
  Observe(path, *node);
  RemoveFromIndexes(path, *node);
  node = &ReplaceData(path, *node, data);
  AddToIndexes(path, *node);
  node->null_data_ = null_data;
  node->version_ = version;
  node->mzxid_ = zxid;
  node->mtime_ms_ = time_ms;
  Rehash(path, *node);
  return RefreshQuotas(path, node);
}

const Znode* Tree::SetAcl(absl::string_view path, const Acl& acl,
                          int32_t version) {
  Znode* node = FindMutable(path);
  if (node == nullptr) return nullptr;
  Observe(path, *node);
  const AclTable::Id old = node->acl_;
  node->acl_ = acls_.Add(acl);
  acls_.Release(old);
  node->Grow().aversion = version;
  Rehash(path, *node);
  return node;
}

const Znode* Tree::SetCounters(absl::string_view path,
                               const Counters& counters) {
  Znode* node = FindMutable(path);
  if (node == nullptr) return nullptr;
  Observe(path, *node);
  node->version_ = counters.version;
  if (counters.aversion != node->aversion() ||
      counters.creations != node->creations()) {
    Znode::Branch& branch = node->Grow();
    branch.aversion = counters.aversion;
    branch.creations = counters.creations;
  }
  Rehash(path, *node);
  return node;
}

bool Tree::Restore(const NodeImage& image) {
  Znode* node = nullptr;
  if (IsReservedPath(image.path)) {
    node = &ReplaceData(image.path, *FindMutable(image.path), image.data);
    acls_.Release(node->acl_);
  } else {
    Znode* parent = FindMutable(ParentPath(image.path));
    if (parent == nullptr || !MayHaveChildren(*parent)) return false;
    node = Link(*parent, BaseName(image.path), image.data);
    if (node == nullptr) return false;
    znode_bytes_ += ZnodeFootprint(image.path, image.ephemeral_owner);
  }
  node->acl_ = acls_.Add(*image.acl);
  node->null_data_ = image.null_data;
  node->czxid_ = image.czxid;
  node->mzxid_ = image.mzxid;
  node->ctime_ms_ = image.ctime_ms;
  node->mtime_ms_ = image.mtime_ms;
  node->version_ = image.version;
  node->ephemeral_owner_ = image.ephemeral_owner;
  if (node->branch_ != nullptr || image.pzxid != image.czxid ||
      image.aversion != 0 || image.creations != 0) {
    Znode::Branch& branch = node->Grow();
    branch.pzxid = image.pzxid;
    branch.aversion = image.aversion;
    branch.creations = image.creations;
  }
  Rehash(image.path, *node);
  AddToIndexes(image.path, *node);
  return true;
}

void Tree::AddObserver(TreeObserver* observer) {
  observers_.push_back(observer);
}

void Tree::RemoveObserver(TreeObserver* observer) {
  observers_.erase(std::remove(observers_.begin(), observers_.end(), observer),
                   observers_.end());
}

void Tree::Observe(absl::string_view path, const Znode& node) {
  for (TreeObserver* observer : observers_) observer->BeforeChange(path, node);
}

Znode* Tree::Link(Znode& parent, absl::string_view name,
                  absl::string_view data) {
  Znode::Branch& branch = parent.Grow();
  Znode::Ptr node = Znode::Make(name, data, &branch);
  // Often it is the last: then nothing has to be looked for.
  Znode::Children& siblings = branch.children;
  if (*siblings.insert(siblings.end(), node.get()) != node.get()) {
    return nullptr;
  }
  branch.child_name_bytes += name.size();
  AddToAncestors(*node, 1, static_cast<int64_t>(data.size()));
  return node.release();
}

void Tree::Rehash(absl::string_view path, Znode& node) {
  digest_ -= node.digest_;
  node.digest_ = node.ComputeDigest(path, acls_.HashOf(node.acl_));
  digest_ += node.digest_;
}

Znode& Tree::ReplaceData(absl::string_view path, Znode& node,
                         absl::string_view data) {
  const int64_t change = static_cast<int64_t>(data.size()) -
                         static_cast<int64_t>(node.data().size());
  if (change == 0) {
    node.Overwrite(data);
    return node;
  }
  recent_.Forget(path);
  AddToAncestors(node, 0, change);
  Znode::Ptr now = node.Remake(data);
  if (node.parent_ == nullptr) {
    root_ = std::move(now);
    return *root_;
  }
  Znode::Children& siblings = node.parent_->children;
  const auto next = siblings.erase(siblings.find(&node));
  const Znode::Ptr old(&node);
  return **siblings.insert(next, now.release());
}

void Tree::AddToAncestors(Znode& node, int64_t descendants, int64_t bytes) {
  for (Znode::Branch* above = node.parent_; above != nullptr;
       above = above->node->parent_) {
    above->descendants =
        static_cast<uint32_t>(above->descendants + descendants);
    above->bytes_below += static_cast<uint64_t>(bytes);
  }
}

Tree::PathSet* Tree::IndexOf(int64_t ephemeral_owner) {
  switch (KindOf(ephemeral_owner)) {
    case NodeKind::kPersistent:
      return nullptr;
    case NodeKind::kContainer:
      return &containers_;
    case NodeKind::kTtl:
      return &ttl_nodes_;
    case NodeKind::kEphemeral:
      return &ephemerals_[SessionId{ephemeral_owner}];
  }
  return nullptr;
}

void Tree::AddToIndexes(absl::string_view path, const Znode& node) {
  if (PathSet* index = IndexOf(node.ephemeral_owner_)) {
    index->insert(std::string(path));
  }
  const absl::string_view limited = PathOfQuotaLimits(path);
  if (!limited.empty() && ParseQuotaLimits(node.data())) {
    quotas_.insert(std::string(limited));
  }
}

void Tree::RemoveFromIndexes(absl::string_view path, const Znode& node) {
  const int64_t owner = node.ephemeral_owner_;
  if (PathSet* index = IndexOf(owner)) {
    index->erase(index->find(path));
    if (index->empty() && KindOf(owner) == NodeKind::kEphemeral) {
      ephemerals_.erase(SessionId{owner});
    }
  }
  const absl::string_view limited = PathOfQuotaLimits(path);
  if (limited.empty()) return;
  const auto found = quotas_.find(limited);
  if (found != quotas_.end()) quotas_.erase(found);
}

const Znode* Tree::RefreshQuotas(absl::string_view path, const Znode* node) {
  if (quotas_.empty()) return node;
  const absl::string_view limits_of = PathOfQuotaLimits(path);
  if (!limits_of.empty()) RefreshStats(limits_of);
  const absl::string_view stats_of = PathOfQuotaStats(path);
  if (!stats_of.empty()) RefreshStats(stats_of);
  if (IsAtOrBelow(path, kSystemPath)) return Find(path);
  ForEachPrefix(path,
                [this](absl::string_view prefix) { RefreshStats(prefix); });
  return node;
}

void Tree::RefreshStats(absl::string_view path) {
  if (quotas_.find(path) == quotas_.end()) return;
  const std::string stats_path = QuotaStatsPath(path);
  Znode* stats = FindMutable(stats_path);
  if (stats == nullptr) return;
  const std::string text = FormatQuotaStats(UsageOf(path));
  if (stats->data() == text) return;
  Observe(stats_path, *stats);
  stats->null_data_ = false;
  Rehash(stats_path, ReplaceData(stats_path, *stats, text));
}

}  // namespace quorate::tree
