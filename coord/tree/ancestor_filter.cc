#include "coord/tree/ancestor_filter.h"

#include <cstddef>
#include <cstdint>
#include <numeric>

namespace quorate::tree {
namespace {

// FNV-1a, because it yields the hash of every prefix on its way.
constexpr uint64_t kFnvBasis = 0xcbf29ce484222325;
constexpr uint64_t kFnvPrime = 0x100000001b3;

uint64_t ExtendFnv(uint64_t hash, char byte) {
  return (hash ^ static_cast<uint8_t>(byte)) * kFnvPrime;
}

uint64_t FnvOf(absl::string_view path) {
  return std::accumulate(path.begin(), path.end(), kFnvBasis, ExtendFnv);
}

}  // namespace

void AncestorFilter::Add(absl::string_view path) { ++counts_[FnvOf(path)]; }

void AncestorFilter::Remove(absl::string_view path) {
  const uint64_t hash = FnvOf(path);
  if (--counts_.at(hash) == 0) counts_.erase(hash);
}

AncestorFilter::Paths AncestorFilter::AncestorsOf(
    absl::string_view path) const {
  Paths ancestors;
  uint64_t hash = kFnvBasis;
  for (size_t size = 1; size < path.size(); ++size) {
    hash = ExtendFnv(hash, path[size - 1]);
    if ((size == 1 || path[size] == '/') && counts_.contains(hash))
      ancestors.push_back(path.substr(0, size));
  }
  return ancestors;
}

}  // namespace quorate::tree
