#include "coord/tree/znode.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <new>
#include <string>
#include <utility>

#include "absl/container/fixed_array.h"
#include "absl/strings/string_view.h"
#include "coord/base/check.h"
#include "coord/tree/wire.h"

namespace quorate::tree {

Znode::Ptr Znode::Make(absl::string_view name, absl::string_view data,
                       Branch* parent) {
  QUORATE_CHECK(name.size() <= kMaxNameBytes && data.size() <= kMaxDataBytes);
  const size_t size = offsetof(Znode, text_) + name.size() + data.size();
  void* memory = ::operator new(std::max(sizeof(Znode), size));
  return Ptr(new (memory) Znode(name, data, parent));
}

Znode::Znode(absl::string_view name, absl::string_view data, Branch* parent)
    : parent_(parent),
      data_size_(static_cast<uint32_t>(data.size())),
      name_size_(static_cast<uint16_t>(name.size())) {
  std::copy(name.begin(), name.end(), text());
  std::copy(data.begin(), data.end(), text() + name.size());
}

Znode::Ptr Znode::Remake(absl::string_view data) {
  Ptr other = Make(name(), data, parent_);
  other->branch_ = std::exchange(branch_, nullptr);
  if (other->branch_ != nullptr) {
    other->branch_->node = other.get();
    other->branch_->data_hash = HashBytes(data);
  }
  other->czxid_ = czxid_;
  other->mzxid_ = mzxid_;
  other->ctime_ms_ = ctime_ms_;
  other->mtime_ms_ = mtime_ms_;
  other->ephemeral_owner_ = ephemeral_owner_;
  other->digest_ = digest_;
  other->version_ = version_;
  other->acl_ = acl_;
  other->null_data_ = null_data_;
  return other;
}

void Znode::Deleter::operator()(Znode* node) const {
  delete node->branch_;
  node->~Znode();
  ::operator delete(node);
}

Znode::Branch& Znode::Grow() {
  if (branch_ == nullptr) {
    branch_ = new Branch{.node = this,
                         .children = {},
                         .pzxid = czxid_,
                         .data_hash = HashBytes(data())};
  }
  return *branch_;
}

void Znode::Overwrite(absl::string_view data) {
  QUORATE_CHECK(data.size() == data_size_);
  std::copy(data.begin(), data.end(), text() + name_size_);
  if (branch_ != nullptr) branch_->data_hash = HashBytes(data);
}

uint64_t Znode::DataHash() const {
  if (data_size_ == 0) return null_data_ ? 1 : 0;
  return branch_ != nullptr ? branch_->data_hash : HashBytes(data());
}

Stat Znode::ToStat() const {
  Stat stat;
  stat.czxid = czxid_;
  stat.mzxid = mzxid_;
  stat.pzxid = pzxid();
  stat.ctime_ms = ctime_ms_;
  stat.mtime_ms = mtime_ms_;
  stat.version = version_;
  stat.aversion = aversion();
  stat.ephemeral_owner = ephemeral_owner_;
  stat.data_length = static_cast<int32_t>(data().size());
  stat.num_children = static_cast<int32_t>(num_children());
  // Each child was created once; those that are gone were deleted once.
  stat.cversion =
      static_cast<int32_t>(2 * static_cast<uint32_t>(creations()) -
                           static_cast<uint32_t>(stat.num_children));
  return stat;
}

std::string Znode::Path() const {
  if (parent_ == nullptr) return "/";
  size_t size = 0;
  for (const Znode* node = this; node->parent_ != nullptr;
       node = node->parent()) {
    size += 1 + node->name_size_;
  }
  std::string path(size, '/');
  for (const Znode* node = this; node->parent_ != nullptr;
       node = node->parent()) {
    size -= node->name_size_;
    std::copy_n(node->text(), node->name_size_, &path[size]);
    --size;
  }
  return path;
}

Digest Znode::ComputeDigest(absl::string_view path, uint64_t acl_hash) const {
  constexpr size_t kFixedBytes = 96;  // and some more
  absl::FixedArray<char, 1024> buffer(path.size() + kFixedBytes);
  char* const bytes = buffer.data();
  WireFiller writer(bytes);
  writer.U8('n');
  writer.String(path);
  writer.U64(DataHash());
  writer.U32(data_size_);
  writer.U64(acl_hash);
  writer.U64(czxid_.value());
  writer.U64(mzxid_.value());
  writer.U64(pzxid().value());
  writer.I64(ctime_ms_);
  writer.I64(mtime_ms_);
  writer.I32(version_);
  writer.I32(aversion());
  writer.I32(creations());
  writer.I64(ephemeral_owner_);
  return HashBytes({bytes, static_cast<size_t>(writer.end() - bytes)});
}

}  // namespace quorate::tree
