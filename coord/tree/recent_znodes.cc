#include "coord/tree/recent_znodes.h"

#include <cstdint>

#include "absl/strings/match.h"
#include "absl/strings/string_view.h"
#include "coord/tree/digest.h"

namespace quorate::tree {
namespace {

bool IsAt(const Znode* node, absl::string_view path) {
  for (; node->parent() != nullptr; node = node->parent()) {
    const absl::string_view name = node->name();
    if (!absl::EndsWith(path, name)) return false;
    path.remove_suffix(name.size());
    if (path.empty() || path.back() != '/') return false;
    path.remove_suffix(1);
  }
  return path.empty();
}

uint8_t TagOf(uint64_t hash) { return static_cast<uint8_t>(hash >> 56); }

}  // namespace

const Znode* RecentZnodes::Find(absl::string_view path) const {
  const uint64_t hash = HashBytes(path);
  if (tags_[hash % kSlots] != TagOf(hash)) return nullptr;
  const Znode* node = slots_[hash % kSlots];
  return node != nullptr && IsAt(node, path) ? node : nullptr;
}

void RecentZnodes::Remember(absl::string_view path, const Znode& node) {
  const uint64_t hash = HashBytes(path);
  slots_[hash % kSlots] = &node;
  tags_[hash % kSlots] = TagOf(hash);
}

void RecentZnodes::Forget(absl::string_view path) {
  slots_[HashBytes(path) % kSlots] = nullptr;
}

}  // namespace quorate::tree
