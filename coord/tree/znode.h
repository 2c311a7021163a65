// Znode: one node of the tree, laid out to be small.
//
// A znode, its name and its data are one allocation. What only few znodes have,
// most of all children, is a second one, their Branch. Paths are not stored:
// they follow from the parents.
//
// Only Tree creates, changes and frees znodes; others read them.

#ifndef QUORATE_COORD_TREE_ZNODE_H_
#define QUORATE_COORD_TREE_ZNODE_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>

#include "absl/container/btree_set.h"
#include "absl/strings/string_view.h"
#include "coord/tree/acl_table.h"
#include "coord/tree/digest.h"
#include "coord/tree/stat.h"

namespace quorate::tree {

class Znode;

struct NameLess {
  using is_transparent = void;
  bool operator()(const Znode* a, const Znode* b) const;
  bool operator()(const Znode* a, absl::string_view b) const;
  bool operator()(absl::string_view a, const Znode* b) const;
};

class Znode {
 public:
  using Children = absl::btree_set<Znode*, NameLess>;
  struct Deleter {
    void operator()(Znode* node) const;
  };
  using Ptr = std::unique_ptr<Znode, Deleter>;

  static constexpr size_t kMaxNameBytes = (1 << 16) - 1;
  static constexpr size_t kMaxDataBytes = 16 << 20;

  Znode(const Znode&) = delete;
  Znode& operator=(const Znode&) = delete;

  absl::string_view name() const {  // "" for the root
    return {text(), name_size_};
  }
  absl::string_view data() const { return {text() + name_size_, data_size_}; }
  // ZooKeeper's clients tell null data from empty data; data() is then empty.
  bool null_data() const { return null_data_; }
  const Znode* parent() const {  // nullptr for the root
    return parent_ != nullptr ? parent_->node : nullptr;
  }
  // nullptr: none, and never any.
  const Children* children() const {
    return branch_ != nullptr ? &branch_->children : nullptr;
  }
  size_t num_children() const {
    return branch_ != nullptr ? branch_->children.size() : 0;
  }

  Stat ToStat() const;
  std::string Path() const;

  Zxid czxid() const { return czxid_; }
  Zxid mzxid() const { return mzxid_; }
  Zxid pzxid() const { return branch_ != nullptr ? branch_->pzxid : czxid_; }
  int64_t ctime_ms() const { return ctime_ms_; }
  int64_t mtime_ms() const { return mtime_ms_; }
  int32_t version() const { return version_; }
  int32_t aversion() const {
    return branch_ != nullptr ? branch_->aversion : 0;
  }
  // Children ever created, modulo 2^32; numbers the sequential ones.
  int32_t creations() const {
    return branch_ != nullptr ? branch_->creations : 0;
  }
  int64_t ephemeral_owner() const { return ephemeral_owner_; }
  AclTable::Id acl() const { return acl_; }
  // Of all below this znode, without itself.
  uint32_t descendants() const {
    return branch_ != nullptr ? branch_->descendants : 0;
  }
  // Bytes of the names of its children.
  uint64_t child_name_bytes() const {
    return branch_ != nullptr ? branch_->child_name_bytes : 0;
  }
  // Bytes of data of this znode and all below it.
  uint64_t subtree_bytes() const {
    return data_size_ + (branch_ != nullptr ? branch_->bytes_below : 0);
  }

 private:
  friend class Tree;

  // What a znode has from its first child or its first change of ACL on.
  struct Branch {
    Znode* node;  // whose it is
    Children children;
    Zxid pzxid;
    uint64_t bytes_below = 0;
    uint64_t data_hash = 0;  // each change of a child asks for it
    uint64_t child_name_bytes = 0;
    int32_t creations = 0;
    int32_t aversion = 0;
    uint32_t descendants = 0;
  };

  // Without a digest. REQUIRES: the sizes are at most the above.
  static Ptr Make(absl::string_view name, absl::string_view data,
                  Branch* parent);
  // The same znode with other data, instead of this one, which has nothing but
  // its name any more.
  Ptr Remake(absl::string_view data);

  Znode(absl::string_view name, absl::string_view data, Branch* parent);

  // Its Branch, made if need be.
  Branch& Grow();
  void Overwrite(absl::string_view data);  // REQUIRES: it is as long
  uint64_t DataHash() const;
  Digest ComputeDigest(absl::string_view path, uint64_t acl_hash) const;

  const char* text() const { return text_; }
  char* text() { return text_; }

  Branch* parent_;
  Branch* branch_ = nullptr;  // owned
  Zxid czxid_;
  Zxid mzxid_;
  int64_t ctime_ms_ = 0;
  int64_t mtime_ms_ = 0;
  int64_t ephemeral_owner_ = 0;
  Digest digest_ = 0;  // what it adds to the tree's digest
  int32_t version_ = 0;
  AclTable::Id acl_ : 31 = 0;
  bool null_data_ : 1 = false;
  uint32_t data_size_;
  uint16_t name_size_;
  char text_[2];  // name and data, which go on behind the object
};

inline bool NameLess::operator()(const Znode* a, const Znode* b) const {
  return a->name() < b->name();
}

inline bool NameLess::operator()(const Znode* a, absl::string_view b) const {
  return a->name() < b;
}

inline bool NameLess::operator()(absl::string_view a, const Znode* b) const {
  return a < b->name();
}

}  // namespace quorate::tree

#endif  // QUORATE_COORD_TREE_ZNODE_H_
