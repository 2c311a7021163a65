#include "tools/subtree/live_subtree.h"

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/cleanup/cleanup.h"
#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "absl/time/clock.h"
#include "coord/base/status_macros.h"
#include "coord/client/error.h"
#include "coord/client/types.h"
#include "coord/tree/path.h"
#include "coord/tree/tree.h"
#include "tools/common/failure.h"
#include "tools/common/text.h"
#include "tools/subtree/pipeline.h"
#include "tools/subtree/saved_tree.h"

namespace quorate::tools {
namespace {

absl::Status SubtreeChanged(const std::string& path, absl::string_view how) {
  return WithHint(
      KindError(absl::StatusCode::kAborted, "SubtreeChanged",
                absl::StrCat("nothing was exported, because ", Printable(path),
                             " ", how)),
      "try again, if possible on a machine near the members. Or let an "
      "operator run quorate snapshot save FILE, and pass --snapshot FILE");
}

bool IsAtOrBelow(const std::string& path, absl::string_view top) {
  return path == top || path.starts_with(absl::StrCat(top, "/"));
}

// Collects what a recursive watch reports. Thread-safe.
class ChangedPaths {
 public:
  struct Batch {
    // The last change of each znode's data, and its last creation or deletion.
    std::map<std::string, client::Event> data;
    std::map<std::string, client::Event> existence;
    bool has_gap = false;
  };

  void Add(const client::Event& event) {
    const std::scoped_lock lock(mutex_);
    batch_.has_gap |= event.type == client::EventType::kGap;
    const bool is_data = event.type == client::EventType::kDataChanged;
    (is_data ? batch_.data : batch_.existence)[event.path] = event;
  }
  Batch Take() {
    const std::scoped_lock lock(mutex_);
    return std::exchange(batch_, {});
  }

 private:
  std::mutex mutex_;
  Batch batch_;
};

// The znodes that have been read so far.
class SubtreeCopy {
 public:
  SubtreeCopy(const Pipeline& pipeline, std::string root)
      : pipeline_(pipeline), root_(std::move(root)) {}

  // Reads the whole subtree, level by level.
  absl::Status ReadAll(Progress& progress) {
    std::vector<std::string> level = {root_};
    while (!level.empty()) {
      std::vector<std::string> below;
      RETURN_IF_ERROR(Read(level, &below, progress));
      level = std::move(below);
    }
    return absl::OkStatus();
  }

  // Returns the paths that `batch` has made outdated. Many of its events are
  // older than the answers that have come since.
  std::vector<std::string> Outdated(const ChangedPaths::Batch& batch) const {
    std::set<std::string> paths;
    for (const auto& [path, event] : batch.data) {
      const Node* node = Find(path);
      if (node != nullptr && !node->is_ephemeral &&
          node->stat.mzxid < event.zxid)
        paths.insert(path);
    }
    for (const auto& [path, event] : batch.existence) {
      const Node* node = Find(path);
      const bool is_current =
          event.type == client::EventType::kDeleted
              ? node == nullptr
              : node != nullptr && node->stat.czxid >= event.zxid;
      if (!is_current) paths.insert(path);
      if (path == root_) continue;
      // The parent's sequence has changed with it.
      const std::string parent(tree::ParentPath(path));
      node = Find(parent);
      if (node != nullptr && node->stat.pzxid < event.zxid)
        paths.insert(parent);
    }
    std::erase_if(paths, [&](const std::string& path) { return Skips(path); });
    return {paths.begin(), paths.end()};
  }

  // Also lists the children into `below`, unless that is null.
  absl::Status Read(const std::vector<std::string>& paths,
                    std::vector<std::string>* below, Progress& progress) {
    const size_t each = below == nullptr ? 2 : 3;
    const auto make = [&](size_t i) -> client::Read {
      if (i % each == 0) return client::GetData{paths[i / each]};
      if (i % each == 1) return client::GetAcl{paths[i / each]};
      return client::GetChildren{paths[i / each]};
    };
    const auto take = [&](size_t i, absl::StatusOr<client::ReadResult> got) {
      const std::string& path = paths[i / each];
      if (i % each == 0)
        progress.Update(absl::StrCat("read ", nodes_.size(), " znodes"));
      if (got.ok()) {
        Store(path, *got, below);
      } else if (client::IsError(got.status(), "NoNode") && path != root_) {
        nodes_.erase(path);
        return absl::OkStatus();
      }
      return got.status();
    };
    return pipeline_.Read(each * paths.size(), make, take);
  }

  // No watch reports a new ACL. One whose version is the same before and after
  // a moment was in force at that moment.
  absl::Status CheckAclsUnchanged() const {
    std::vector<const Node*> nodes;
    for (const auto& [path, node] : nodes_) {
      if (!node.is_ephemeral) nodes.push_back(&node);
    }
    const auto make = [&](size_t i) -> client::Read {
      return client::Exists{nodes[i]->znode.path};
    };
    const auto take = [&](size_t i, absl::StatusOr<client::ReadResult> got) {
      if (client::IsError(got.status(), "NoNode")) return absl::OkStatus();
      if (!got.ok()) return got.status();
      const auto* stat = std::get_if<client::Stat>(&*got);
      if (stat == nullptr || stat->czxid != nodes[i]->stat.czxid ||
          stat->aversion == nodes[i]->stat.aversion) {
        return absl::OkStatus();
      }
      return SubtreeChanged(nodes[i]->znode.path, "got another ACL meanwhile");
    };
    return pipeline_.Read(nodes.size(), make, take);
  }

  // No watch reports a child that this client may not read.
  absl::Status CheckChildrenComplete() const {
    std::map<absl::string_view, int32_t> counts;
    if (root_ == "/") counts["/"] = 1;  // for /zookeeper
    for (const auto& [path, node] : nodes_) {
      if (path != root_) ++counts[tree::ParentPath(path)];
    }
    for (const auto& [path, node] : nodes_) {
      const auto count = counts.find(path);
      if (node.stat.num_children != (count == counts.end() ? 0 : count->second))
        return SubtreeChanged(path, "has got children that cannot be read");
    }
    return absl::OkStatus();
  }

  Subtree Take(size_t& ephemerals) {
    Subtree subtree;
    for (auto& [path, node] : nodes_) {
      if (!node.is_ephemeral) subtree.push_back(std::move(node.znode));
    }
    ephemerals = nodes_.size() - subtree.size();
    SortSubtree(subtree);
    return subtree;
  }

 private:
  struct Node {
    client::Create znode;
    client::Stat stat;
    bool is_ephemeral = false;
  };

  const Node* Find(const std::string& path) const {
    const auto found = nodes_.find(path);
    return found == nodes_.end() ? nullptr : &found->second;
  }

  bool Skips(const std::string& path) const {
    return root_ == "/" && IsAtOrBelow(path, tree::kSystemPath);
  }

  // The answers about one znode arrive one after the other, its data first.
  void Store(const std::string& path, client::ReadResult& result,
             std::vector<std::string>* below) {
    if (auto* data = std::get_if<client::Data>(&result)) {
      Node& node = nodes_[path] = {.znode = {.path = path}, .stat = data->stat};
      node.znode.data = std::move(data->data);
      node.znode.restoration = client::Restoration{
          .version = node.stat.version, .aversion = node.stat.aversion};
      node.znode.restoration->sequence = SequenceOf(node.stat);
      node.znode.restoration->null_data = data->null_data;
      node.is_ephemeral = !SetKind(node.stat.ephemeral_owner, node.znode);
    } else if (auto* acl = std::get_if<client::AclAndStat>(&result)) {
      if (const auto found = nodes_.find(path); found != nodes_.end())
        found->second.znode.acl = std::move(acl->acl);
    } else if (below != nullptr) {
      for (const std::string& name : std::get<client::Children>(result).names) {
        std::string child = tree::JoinPath(path, name);
        if (!Skips(child)) below->push_back(std::move(child));
      }
    }
  }

  const Pipeline& pipeline_;
  const std::string root_;
  std::map<std::string, Node> nodes_;
};

}  // namespace

absl::StatusOr<Subtree> LiveSubtree(const Console& console,
                                    client::Session& session,
                                    const std::string& path,
                                    absl::Duration timeout,
                                    size_t& ephemerals) {
  const auto changes = std::make_shared<ChangedPaths>();
  ASSIGN_OR_RETURN(const uint64_t watch,
                   session.AddWatch(path, client::WatchKind::kRecursive,
                                    [changes](const client::Event& event) {
                                      changes->Add(event);
                                    }));
  const absl::Cleanup unwatch = [&] {
    session.RemoveWatch(watch).IgnoreError();
  };
  const client::Zxid start = session.pin().highest_zxid;
  const Pipeline pipeline(session, timeout);
  SubtreeCopy copy(pipeline, path);
  Progress progress(console, "reading " + path);
  RETURN_IF_ERROR(copy.ReadAll(progress));
  // An event precedes every answer that is newer. So once no event is newer
  // than the copy, it is the subtree at the time of the last answer.
  const absl::Time deadline = absl::Now() + timeout;
  while (true) {
    const ChangedPaths::Batch batch = changes->Take();
    if (batch.has_gap)
      return SubtreeChanged(path, "has had changes that could not be followed");
    const std::vector<std::string> outdated = copy.Outdated(batch);
    if (outdated.empty()) break;
    if (absl::Now() >= deadline)
      return SubtreeChanged(outdated.back(), "never stops changing");
    RETURN_IF_ERROR(copy.Read(outdated, /*below=*/nullptr, progress));
  }
  RETURN_IF_ERROR(copy.CheckChildrenComplete());
  if (session.pin().highest_zxid != start)
    RETURN_IF_ERROR(copy.CheckAclsUnchanged());
  return copy.Take(ephemerals);
}

}  // namespace quorate::tools
