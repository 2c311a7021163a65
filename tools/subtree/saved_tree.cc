#include "tools/subtree/saved_tree.h"

#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "coord/offline/saved_state.h"
#include "coord/runtime/posix_file_system.h"
#include "coord/tree/node_kind.h"
#include "coord/tree/path.h"
#include "tools/cluster/saved_file.h"
#include "tools/common/failure.h"

namespace quorate::tools {

absl::StatusOr<std::unique_ptr<tree::StateMachine>> LoadSavedTree(
    const Console& console, const std::string& file, const std::string& path) {
  const Progress progress(console, "reading " + file);
  auto state =
      replica::LoadSavedSnapshot(*storage::MakePosixFileSystem(), file);
  if (!state.ok()) return AsLocal(state.status());
  if ((*state)->tree().Find(path) != nullptr) return state;
  return WithHint(KindError(absl::StatusCode::kNotFound, "NoNode",
                            absl::StrCat(file, " has no znode ", path)),
                  "quorate du --snapshot FILE shows what it has");
}

bool SetKind(int64_t owner, client::Create& znode) {
  if (tree::KindOf(owner) == tree::NodeKind::kContainer) {
    znode.mode = client::CreateMode::kContainer;
  } else if (tree::KindOf(owner) == tree::NodeKind::kTtl) {
    znode.mode = client::CreateMode::kPersistentWithTtl;
    znode.ttl_ms = tree::TtlMs(owner);
  }
  return tree::KindOf(owner) != tree::NodeKind::kEphemeral;
}

std::optional<client::Create> SavedZnode(const tree::Tree& saved,
                                         const tree::Znode& node) {
  client::Create znode{node.Path(), std::string(node.data())};
  if (!SetKind(node.ephemeral_owner(), znode)) return std::nullopt;
  for (const tree::AclEntry& entry : *saved.AclOf(node)) {
    znode.acl.push_back({.permissions = entry.permissions,
                         .scheme = entry.identity.scheme,
                         .id = entry.identity.id});
  }
  znode.restoration = client::Restoration{node.version(), node.aversion(),
                                          node.creations(), node.null_data()};
  return znode;
}

Subtree SavedSubtree(const tree::Tree& saved, const std::string& path,
                     size_t& ephemerals) {
  Subtree subtree;
  for (const tree::Znode* node = saved.Find(path); node != nullptr;
       node = tree::Tree::Next(*node)) {
    const std::string its_path = node->Path();
    if (!tree::IsAtOrBelow(its_path, path)) break;
    if (path == "/" && tree::IsAtOrBelow(its_path, tree::kSystemPath)) continue;
    if (std::optional<client::Create> znode = SavedZnode(saved, *node)) {
      subtree.push_back(*std::move(znode));
    } else {
      ++ephemerals;
    }
  }
  return subtree;
}

}  // namespace quorate::tools
