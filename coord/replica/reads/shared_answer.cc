#include "coord/replica/reads/shared_answer.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>

namespace quorate::replica {
namespace {

constexpr size_t kLengthBytes = 4;
static_assert(tree::Znode::kMaxNameBytes <= UINT16_MAX);

}  // namespace

SharedAnswer::SharedAnswer(tree::ReadOp::Kind of_kind, const tree::Znode& node)
    : kind(of_kind), stat(node.ToStat()) {
  if (is_data()) bytes.assign(node.data().data(), node.data().size());
  if (is_data() || node.children() == nullptr) return;
  bytes.resize(SizeFor(kind, node));
  char* next = bytes.data();
  // The children of a large parent are all over the memory.
  constexpr size_t kPrefetched = 16;
  const tree::Znode::Children& children = *node.children();
  auto ahead = std::next(
      children.begin(),
      static_cast<ptrdiff_t>(std::min(kPrefetched, node.num_children())));
  for (const tree::Znode* child : children) {
    if (ahead != children.end()) __builtin_prefetch((*ahead++)->name().data());
    const absl::string_view name = child->name();
    next[2] = static_cast<char>(name.size() >> 8);
    next[3] = static_cast<char>(name.size());
    next = std::copy(name.begin(), name.end(), next + kLengthBytes);
  }
}

size_t SharedAnswer::SizeFor(tree::ReadOp::Kind kind, const tree::Znode& node) {
  if (kind == tree::ReadOp::Kind::kGetData) return node.data().size();
  return node.num_children() * kLengthBytes + node.child_name_bytes();
}

void SharedAnswer::ForEachName(
    absl::FunctionRef<void(absl::string_view)> visit) const {
  for (absl::string_view rest = bytes; !rest.empty();) {
    const size_t size = size_t{static_cast<uint8_t>(rest[2])} << 8 |
                        static_cast<uint8_t>(rest[3]);
    visit(rest.substr(kLengthBytes, size));
    rest.remove_prefix(kLengthBytes + size);
  }
}

}  // namespace quorate::replica
