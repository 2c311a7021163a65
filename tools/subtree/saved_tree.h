// The tree of a saved snapshot, for commands that take --snapshot.

#ifndef QUORATE_TOOLS_SUBTREE_SAVED_TREE_H_
#define QUORATE_TOOLS_SUBTREE_SAVED_TREE_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "coord/client/types.h"
#include "coord/tree/state_machine.h"
#include "coord/tree/tree.h"
#include "tools/common/console.h"
#include "tools/subtree/subtree_json.h"

namespace quorate::tools {

// Fails with Local if `file` is unusable, and with NoNode if it lacks `path`.
absl::StatusOr<std::unique_ptr<tree::StateMachine>> LoadSavedTree(
    const Console& console, const std::string& file, const std::string& path);

// Gives `znode` the mode that the ephemeral owner in its Stat stands for.
// Returns false for an ephemeral, which cannot be restored.
bool SetKind(int64_t owner, client::Create& znode);

// Returns the request that restores `node`, or nothing for an ephemeral.
std::optional<client::Create> SavedZnode(const tree::Tree& saved,
                                         const tree::Znode& node);

// Returns the znodes at and below `path`, but not /zookeeper below the root,
// and counts the ephemerals that it leaves out.
Subtree SavedSubtree(const tree::Tree& saved, const std::string& path,
                     size_t& ephemerals);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_SUBTREE_SAVED_TREE_H_
