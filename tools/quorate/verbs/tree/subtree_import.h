// SubtreeImport: brings the znodes of a Subtree into the ensemble, for import
// and undo. It deletes none, and can be repeated after any failure. Not
// thread-safe.

#ifndef QUORATE_TOOLS_QUORATE_VERBS_TREE_SUBTREE_IMPORT_H_
#define QUORATE_TOOLS_QUORATE_VERBS_TREE_SUBTREE_IMPORT_H_

#include <cstddef>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "coord/client/types.h"
#include "tools/quorate/context.h"
#include "tools/quorate/verbs/tree/import_login.h"
#include "tools/quorate/verbs/tree/subtree_json.h"

namespace quorate::tools {

// Moves all znodes so that the first is at `root`. Usage: a path is invalid.
absl::Status MoveSubtree(Subtree& subtree, const std::string& root);

class SubtreeImport {
 public:
  // An earlier run has restored the paths in `done`. What has become of them
  // since is left alone, so that a consumed item does not return twice.
  SubtreeImport(Context& context, Subtree subtree,
                std::set<std::string> done = {})
      : context_(context),
        subtree_(std::move(subtree)),
        done_(std::move(done)) {}

  // Compares with the ensemble, and changes nothing.
  absl::Status Plan();

  // What Plan() has found: the missing znodes, and those with other data or
  // another ACL.
  const std::vector<std::string>& created() const { return created_; }
  const std::vector<std::string>& changed() const { return changed_; }
  size_t unchanged() const {
    return subtree_.size() - created_.size() - changed_.size();
  }
  // How many of those are missing, but stay away because of `done`.
  size_t left_out() const { return absent_.size(); }

  // Makes the planned writes. Without `overwrite`, fails with NodeExists before
  // the first if any znode would be changed.
  absl::Status Apply(bool overwrite);

 private:
  bool NeedsLogin(size_t index) const;
  client::Acl AclWithLogin(client::Acl acl) const;
  absl::Status PlanZnode(size_t index,
                         const absl::StatusOr<client::ReadResult>& data,
                         const absl::StatusOr<client::ReadResult>& acl);
  void PlanMissing(size_t index);
  void PlanExisting(const client::Create& znode, const client::Data& data,
                    const client::Acl& acl);

  Context& context_;
  const Subtree subtree_;
  const std::set<std::string> done_;
  ImportLogin login_;  // empty if no znode needs it
  std::string login_id_;
  std::vector<client::Write> writes_;
  // Applied last and in reverse, as they may take away the importer's rights.
  std::vector<client::SetAcl> acls_;
  std::vector<std::string> created_;
  std::vector<std::string> changed_;
  // The parents whose sequence will be the saved one, and those that stay away.
  std::set<std::string> counting_;
  std::set<std::string> absent_;
};

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_QUORATE_VERBS_TREE_SUBTREE_IMPORT_H_
