// SubtreeImport: brings the znodes of a Subtree into the ensemble, for import
// and undo. It deletes none, and can be repeated after any failure. Not
// thread-safe.

#ifndef QUORATE_TOOLS_SUBTREE_SUBTREE_IMPORT_H_
#define QUORATE_TOOLS_SUBTREE_SUBTREE_IMPORT_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "absl/time/time.h"
#include "coord/client/session.h"
#include "coord/client/types.h"
#include "tools/common/console.h"
#include "tools/subtree/import_login.h"
#include "tools/subtree/subtree_json.h"
#include "tools/subtree/topic_guard.h"

namespace quorate::tools {

// Returns what becomes of `path` if the znode `from`, which is at or above it,
// moves to `root`.
std::string MovedPath(absl::string_view path, absl::string_view from,
                      const std::string& root);

// Moves all znodes so that the first is at `root`. Usage: a path is invalid.
absl::Status MoveSubtree(Subtree& subtree, const std::string& root);

// A Subtree whose znodes are produced on demand, so that no copy is kept.
struct ZnodeSource {
  size_t size = 0;
  std::function<client::Create(size_t index)> get;
  // Whether an earlier run has restored this path. What has become of it since
  // is left alone, so that a consumed item does not return twice.
  std::function<bool(const std::string& path)> is_done =
      [](const std::string&) { return false; };
  // Whether the ACL is only the parent's, so that an existing znode keeps its
  // own.
  std::function<bool(size_t index)> inherits_acl = [](size_t) { return false; };
};

ZnodeSource SourceOfSubtree(Subtree subtree);

// Counts paths, and keeps the first few.
class PathCount {
 public:
  void Add(const std::string& path);

  size_t size() const { return size_; }
  const std::vector<std::string>& first() const { return first_; }

 private:
  size_t size_ = 0;
  std::vector<std::string> first_;
};

class SubtreeImport {
 public:
  // The references must outlive it. `timeout` is that of each request.
  SubtreeImport(client::Session& session, absl::Duration timeout,
                const Console& console, ZnodeSource source)
      : session_(session),
        timeout_(timeout),
        console_(console),
        source_(std::move(source)) {}

  // Compares with the ensemble, and changes nothing. Warns if a counter needs a
  // super user.
  absl::Status Plan();

  // What Plan() has found: the missing znodes, and those with other data or
  // another ACL.
  const PathCount& created() const { return created_; }
  const PathCount& changed() const { return changed_; }
  size_t unchanged() const {
    return source_.size - created_.size() - changed_.size();
  }
  // How many of those are missing, but stay away because they are done.
  size_t left_out() const { return left_out_; }
  bool has_writes() const { return !steps_.empty(); }
  const TopicGuard& topics() const { return topics_; }

  // Makes the planned writes. Without `overwrite`, fails with NodeExists before
  // the first if any znode would be changed.
  absl::Status Apply(bool overwrite);

 private:
  // A planned write. It is small, because a subtree can fill the memory.
  struct Step {
    enum class Kind : uint8_t { kCreate, kOverwrite, kRaiseCounters, kSetAcl };

    size_t index = 0;  // in source_
    Kind kind = Kind::kCreate;
    bool counted_by_parent = false;  // of kCreate
    bool sets_counters = false;      // of kOverwrite
    // Of kRaiseCounters: what the existing znode has.
    bool null_data = false;
    int32_t version = 0;
  };

  // The znode that is being planned, or one of its ancestors.
  struct Level {
    std::string path;
    bool counts_children = false;  // its sequence will be the saved one
    bool stays_away = false;
  };

  bool NeedsLogin(size_t index, const client::Create& znode) const;
  client::Acl AclWithLogin(client::Acl acl) const;
  absl::Status PlanZnode(size_t index,
                         const absl::StatusOr<client::ReadResult>& data,
                         const absl::StatusOr<client::ReadResult>& acl);
  void PlanMissing(size_t index, const client::Create& znode,
                   const Level& parent);
  void PlanExisting(size_t index, const client::Create& znode,
                    const client::Data& data, const client::Acl& acl);
  client::Write MakeWrite(const Step& step) const;

  client::Session& session_;
  const absl::Duration timeout_;
  const Console& console_;
  const ZnodeSource source_;
  ImportLogin login_;  // empty if no znode needs it
  std::string login_id_;
  std::deque<Step> steps_;
  // Applied last and in reverse, as they may take away the importer's rights.
  std::deque<Step> acls_;
  // By index, the data that kRaiseCounters keeps, unless it is the saved data.
  std::map<size_t, std::string> kept_data_;
  PathCount created_;
  PathCount changed_;
  PathCount for_super_user_;
  TopicGuard topics_;
  size_t left_out_ = 0;
  std::vector<Level> levels_;  // the root first
};

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_SUBTREE_SUBTREE_IMPORT_H_
