#include "coord/zookeeper/export/data_files.h"

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "coord/base/status_macros.h"
#include "coord/tree/acl.h"
#include "coord/tree/path.h"
#include "coord/tree/tree.h"
#include "coord/zookeeper/import/input_file.h"
#include "coord/zookeeper/protocol/jute.h"

namespace quorate::zookeeper::exporter {
namespace {

void EncodeSessions(const tree::SessionTable& table, JuteWriter& out) {
  out.Count(table.sessions().size());
  for (const auto& [id, session] : table.sessions()) {
    out.Long(id.value);
    out.Int(session->timeout_ms);
  }
}

int64_t AclKey(const tree::Znode& node) { return int64_t{node.acl()} + 1; }

void EncodeAcls(const tree::Tree& tree, JuteWriter& out) {
  std::map<int64_t, const tree::Acl*> acls;
  for (const tree::Znode* node = &tree.root(); node != nullptr;
       node = tree::Tree::Next(*node)) {
    acls[AclKey(*node)] = tree.AclOf(*node).get();
  }
  out.Count(acls.size());
  for (const auto& [key, acl] : acls) {
    out.Long(key);
    out.Count(acl->size());
    for (const tree::AclEntry& entry : *acl) {
      out.Int(static_cast<int32_t>(entry.permissions));
      out.String(entry.identity.scheme);
      out.String(entry.identity.id);
    }
  }
}

void EncodeZnode(const tree::Znode& node, JuteWriter& out) {
  const std::string path = node.parent() == nullptr ? "" : node.Path();
  out.String(path);
  if (path == tree::kConfigPath) {
    // A server prefers this data to its own configuration, and would announce
    // Quorate's members to its clients.
    out.String("");
  } else if (node.null_data()) {
    out.Null();
  } else {
    out.String(node.data());
  }
  out.Long(AclKey(node));
  out.Long(static_cast<int64_t>(node.czxid().value()));
  out.Long(static_cast<int64_t>(node.mzxid().value()));
  out.Long(node.ctime_ms());
  out.Long(node.mtime_ms());
  out.Int(node.version());
  out.Int(node.creations());
  out.Int(node.aversion());
  out.Long(node.ephemeral_owner());
  out.Long(static_cast<int64_t>(node.pzxid().value()));
}

// Leaves out the digest at the end, which every release treats as optional.
absl::Status WriteSnapshot(const tree::StateMachine& state, storage::File& file,
                           const importer::ProgressCallback& progress) {
  constexpr size_t kPieceBytes = size_t{1} << 20;
  std::string piece;
  JuteWriter out(piece);
  uint64_t offset = 0;
  uint32_t checksum = 1;
  const auto flush = [&] {
    checksum = importer::Adler32(checksum, piece);
    absl::Status status = file.Write(offset, piece);
    offset += piece.size();
    piece.clear();
    return status;
  };
  out.Raw("ZKSN");
  out.Int(2);    // the version
  out.Long(-1);  // the database's id, which ZooKeeper does not use
  EncodeSessions(state.sessions(), out);
  EncodeAcls(state.tree(), out);
  uint64_t done = 0;
  for (const tree::Znode* node = &state.tree().root(); node != nullptr;
       node = tree::Tree::Next(*node), ++done) {
    EncodeZnode(*node, out);
    if (piece.size() < kPieceBytes) continue;
    RETURN_IF_ERROR(flush());
    RETURN_IF_ERROR(progress("writing", done, state.tree().size()));
  }
  out.String("/");
  RETURN_IF_ERROR(flush());
  out.Long(checksum);
  out.String("/");
  RETURN_IF_ERROR(flush());
  return file.SyncData();
}

}  // namespace

std::string SnapshotName(consensus::Zxid zxid) {
  return absl::StrCat("snapshot.", absl::Hex(zxid.value()));
}

absl::Status WriteDataFiles(storage::FileSystem& files,
                            const std::string& directory,
                            const tree::StateMachine& state, Position position,
                            const importer::ProgressCallback& progress) {
  const auto create = [&](const std::string& name) {
    return files.Open(storage::JoinPath(directory, name),
                      storage::OpenMode::kCreate);
  };
  ASSIGN_OR_RETURN(const std::unique_ptr<storage::File> snapshot,
                   create(SnapshotName(position.zxid)));
  RETURN_IF_ERROR(WriteSnapshot(state, *snapshot, progress));
  for (const auto& [name, epoch] :
       {std::pair("currentEpoch", position.zxid.epoch()),
        std::pair("acceptedEpoch", position.accepted_epoch)}) {
    ASSIGN_OR_RETURN(const std::unique_ptr<storage::File> file, create(name));
    RETURN_IF_ERROR(file->Write(0, absl::StrCat(epoch)));
    RETURN_IF_ERROR(file->SyncData());
  }
  return files.SyncDirectory(directory);
}

}  // namespace quorate::zookeeper::exporter
