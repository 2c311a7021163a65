#include "coord/tree/txn/work.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <variant>

#include "coord/tree/quota.h"

namespace quorate::tree {
namespace {

constexpr size_t kPathBytesPerWork = 256;
constexpr size_t kPrefixBytesPerWork = 16 << 10;
constexpr size_t kAclEntriesPerWork = 4;

// Adds up `work` for the request, or for each operation of a multi.
template <typename Work>
size_t SumOverOps(const RequestBody& body, const Work& work) {
  const auto* multi = std::get_if<MultiRequest>(&body);
  if (multi == nullptr) return std::visit(work, body);
  size_t sum = 0;
  for (const MultiOpRequest& op : multi->ops) sum += std::visit(work, op);
  return sum;
}

// In blocks of a fixed size, which the compiler vectorises.
size_t CountSlashes(absl::string_view path) {
  constexpr size_t kBlockBytes = 64;
  size_t count = 0;
  for (; path.size() >= kBlockBytes; path.remove_prefix(kBlockBytes)) {
    uint8_t in_block = 0;
    for (size_t i = 0; i < kBlockBytes; ++i) in_block += path[i] == '/' ? 1 : 0;
    count += in_block;
  }
  return count + static_cast<size_t>(std::ranges::count(path, '/'));
}

size_t DescendantsOf(const Tree& tree, absl::string_view path) {
  const Znode* node = tree.Find(path);
  return node == nullptr ? 0 : node->descendants();
}

}  // namespace

// A path is copied several times, and each of its prefixes is looked up for
// quotas and recursive watches.
size_t PathWork(absl::string_view path) {
  if (path.size() < kPathBytesPerWork) return 1;
  const size_t names = CountSlashes(path);
  return 1 + path.size() / kPathBytesPerWork +
         path.size() * std::min(names, kMaxPathNames) / kPrefixBytesPerWork;
}

size_t OwnWork(const RequestBody& body) {
  return SumOverOps(body, [](const auto& op) {
    size_t work = 1;
    if constexpr (requires { op.path; }) work = PathWork(op.path);
    if constexpr (requires { op.acl; }) {
      work += op.acl.size() / kAclEntriesPerWork;
    }
    return work;
  });
}

size_t ExpectedWork(const Tree& tree, const Request& request) {
  const size_t own = OwnWork(request.body);
  if (std::holds_alternative<DeleteRecursiveRequest>(request.body)) {
    const auto& path = std::get<DeleteRecursiveRequest>(request.body).path;
    return own * (1 + DescendantsOf(tree, path));
  }
  if (std::holds_alternative<CloseSessionRequest>(request.body)) {
    const Tree::PathSet* ephemerals = tree.EphemeralsOf(request.session);
    if (ephemerals == nullptr) return own;
    return own + ephemerals->size() * PathWork(*ephemerals->begin());
  }
  return own + SumOverOps(request.body, [&tree](const auto& op) {
           absl::string_view limited;
           if constexpr (requires { op.data; }) {
             limited = PathOfQuotaLimits(op.path);
           }
           return DescendantsOf(tree, limited) / kVisitsPerWork;
         });
}

}  // namespace quorate::tree
