#include "coord/zookeeper/import/database.h"

#include <zlib.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/string_view.h"
#include "coord/tree/node_kind.h"

namespace quorate::zookeeper::importer {
namespace {

constexpr size_t kMinAclEntryBytes = 12;

bool IsEphemeral(const StoredZnode& znode) {
  return tree::KindOf(znode.ephemeral_owner) == tree::NodeKind::kEphemeral;
}

}  // namespace

tree::AclPtr Database::ReadAcl(JuteReader& reader) {
  tree::Acl acl;
  for (size_t left = reader.Count(kMinAclEntryBytes); left > 0 && reader.ok();
       --left) {
    tree::AclEntry& entry = acl.emplace_back();
    entry.permissions = static_cast<uint32_t>(reader.Int());
    entry.identity.scheme = std::string(reader.String());
    entry.identity.id = std::string(reader.String());
  }
  if (!reader.ok()) return nullptr;
  tree::AclPtr& shared = acls_[acl];
  if (shared == nullptr) shared = std::make_shared<tree::Acl>(std::move(acl));
  return shared;
}

std::optional<std::string> Database::ReadData(JuteReader& reader) {
  const std::optional<absl::string_view> data = reader.Buffer();
  if (!data) return std::nullopt;
  return std::string(*data);
}

void Database::Put(absl::string_view path, StoredZnode znode) {
  Erase(path);
  if (IsEphemeral(znode)) ephemerals_[znode.ephemeral_owner].emplace(path);
  znodes_.emplace(std::string(path), std::move(znode));
}

void Database::Create(absl::string_view path, StoredZnode znode,
                      int32_t parent_creations) {
  if (StoredZnode* parent = Find(tree::ParentPath(path))) {
    parent->creations = std::max(parent->creations, parent_creations);
    parent->pzxid = std::max(parent->pzxid, znode.czxid);
  }
  Put(path, std::move(znode));
}

void Database::Delete(absl::string_view path, Zxid zxid) {
  if (StoredZnode* parent = Find(tree::ParentPath(path))) {
    parent->pzxid = std::max(parent->pzxid, zxid);
  }
  Erase(path);
}

StoredZnode* Database::Find(absl::string_view path) {
  const auto found = znodes_.find(path);
  return found == znodes_.end() ? nullptr : &found->second;
}

void Database::Erase(absl::string_view path) {
  const auto found = znodes_.find(path);
  if (found == znodes_.end()) return;
  const auto owned = ephemerals_.find(found->second.ephemeral_owner);
  if (owned != ephemerals_.end()) owned->second.erase(found->first);
  znodes_.erase(found);
}

void Database::OpenSession(int64_t id, int32_t timeout_ms) {
  sessions_[id] = timeout_ms;
}

void Database::CloseSession(int64_t id, Zxid zxid) {
  sessions_.erase(id);
  const auto owned = ephemerals_.extract(id);
  if (owned.empty()) return;
  for (const std::string& path : owned.mapped()) Delete(path, zxid);
}

uint64_t Database::Digest() const {
  uint64_t sum = 0;
  std::string bytes;
  for (const auto& [path, znode] : znodes_) {
    if (absl::StartsWith(path, "/zookeeper/")) continue;
    bytes.clear();
    JuteWriter writer(bytes);
    if (path != tree::kRootPath) writer.Raw(path);
    if (znode.data) writer.Raw(*znode.data);
    for (const Zxid zxid : {znode.czxid, znode.mzxid, znode.pzxid}) {
      writer.Long(static_cast<int64_t>(zxid.value()));
    }
    writer.Long(znode.ctime_ms);
    writer.Long(znode.mtime_ms);
    writer.Int(znode.version);
    writer.Int(znode.creations);
    writer.Int(znode.aversion);
    writer.Long(znode.ephemeral_owner);
    sum +=
        crc32_z(0, reinterpret_cast<const Bytef*>(bytes.data()), bytes.size());
  }
  return sum;
}

Database::Znodes Database::TakeZnodes() {
  ephemerals_.clear();
  return std::exchange(znodes_, {});
}

}  // namespace quorate::zookeeper::importer
