#include "tools/zookeeper/export.h"

#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <limits>
#include <map>
#include <memory>
#include <string>
#include <system_error>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/file_system.h"
#include "coord/runtime/posix_file_system.h"
#include "coord/tree/acl.h"
#include "coord/tree/path.h"
#include "coord/tree/tree.h"
#include "coord/zookeeper/import/convert.h"
#include "coord/zookeeper/import/input_file.h"
#include "coord/zookeeper/protocol/jute.h"
#include "tools/common/atomic_file.h"
#include "tools/common/failure.h"
#include "tools/zookeeper/account.h"
#include "tools/zookeeper/plan.h"
#include "tools/zookeeper/settings.h"

namespace quorate::tools::zk {
namespace {

using zookeeper::JuteWriter;
using zookeeper::importer::ProgressCallback;

// The ensemble may have held elections after the snapshot was saved, and a
// server refuses a client that has seen a higher zxid than its own.
constexpr uint64_t kEpochMargin = 1000;
constexpr size_t kDefaultJuteMaxBuffer = 0xfffff;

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
  } else {
    node.null_data() ? out.Null() : out.String(node.data());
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
                           const ProgressCallback& progress) {
  constexpr size_t kPieceBytes = size_t{1} << 20;
  std::string piece;
  JuteWriter out(piece);
  uint64_t offset = 0;
  uint32_t checksum = 1;
  const auto flush = [&] {
    checksum = zookeeper::importer::Adler32(checksum, piece);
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

absl::Status WriteDataFiles(const tree::StateMachine& state,
                            const ExportReport& report, const Account& owner,
                            const std::string& directory,
                            const ProgressCallback& progress) {
  const std::unique_ptr<storage::FileSystem> files =
      storage::MakePosixFileSystem();
  const std::string snapshot =
      std::filesystem::path(report.snapshot).filename().string();
  for (const std::string& name :
       {snapshot, std::string("currentEpoch"), std::string("acceptedEpoch")}) {
    const std::string path = storage::JoinPath(directory, name);
    ASSIGN_OR_RETURN(const std::unique_ptr<storage::File> file,
                     files->Open(path, storage::OpenMode::kCreate));
    RETURN_IF_ERROR(GiveTo(owner, path));
    if (name == snapshot) {
      RETURN_IF_ERROR(WriteSnapshot(state, *file, progress));
    } else {
      RETURN_IF_ERROR(file->Write(0, absl::StrCat(report.zxid.epoch())));
      RETURN_IF_ERROR(file->SyncData());
    }
  }
  if (chmod(directory.c_str(), 0750) != 0)
    return SystemError(absl::StrCat("chmod ", directory), errno);
  RETURN_IF_ERROR(GiveTo(owner, directory));
  return SyncDirectory(directory);
}

absl::Status MakeDirectories(const std::string& path) {
  std::filesystem::path made;
  for (const auto& part : std::filesystem::path(path)) {
    made /= part;
    if (FileExists(made.string())) continue;
    if (mkdir(made.c_str(), 0755) != 0 && errno != EEXIST)
      return SystemError("cannot create " + made.string(), errno);
    RETURN_IF_ERROR(SyncDirectory(made.parent_path().string()));
  }
  return absl::OkStatus();
}

void Describe(const tree::StateMachine& state, ExportReport& report) {
  const tree::Tree& tree = state.tree();
  report.znodes = tree.size();
  report.sessions = state.sessions().sessions().size();
  for (const auto& [id, session] : state.sessions().sessions()) {
    if (session->password == zookeeper::importer::SessionPassword(id.value))
      continue;
    const tree::Tree::PathSet* owned = tree.EphemeralsOf(id);
    report.expiring.push_back({id, owned == nullptr ? 0 : owned->size()});
  }
  if (!tree.ttl_nodes().empty()) {
    report.warnings.push_back(
        absl::StrCat("start ZooKeeper with extendedTypesEnabled=true, or it "
                     "takes TTL znodes "
                     "for ephemerals and deletes them; there are ",
                     tree.ttl_nodes().size(), ", such as ",
                     Printable(*tree.ttl_nodes().begin())));
  }
  const tree::Znode* largest = &tree.root();
  for (const tree::Znode* node = largest; node != nullptr;
       node = tree::Tree::Next(*node)) {
    if (node->data().size() > largest->data().size()) largest = node;
  }
  if (largest->data().size() > kDefaultJuteMaxBuffer) {
    report.warnings.push_back(absl::StrCat(
        "start ZooKeeper with a -Djute.maxbuffer above ",
        largest->data().size(), ", the size of ", Printable(largest->Path())));
  }
  report.warnings.emplace_back(
      "if zoo.cfg has a dataLogDir, move the version-2 there away too, because "
      "its logs belong to the old data");
}

}  // namespace

absl::StatusOr<ExportReport> ExportToZooKeeper(
    const tree::StateMachine& state, const std::string& directory,
    const ProgressCallback& progress) {
  const uint64_t epoch = state.applied().epoch() + kEpochMargin;
  if (epoch >= std::numeric_limits<int32_t>::max()) {
    return LocalError(
        absl::StrCat("ZooKeeper has no epoch as high as ", epoch));
  }
  const std::string parent = AbsolutePath(directory);
  const std::string target = storage::JoinPath(parent, "version-2");
  std::error_code error;
  if (FileExists(target) && !std::filesystem::is_empty(target, error)) {
    if (error) return SystemError("cannot read " + target, error.value());
    return LocalError(absl::StrCat("expected no files in ", target,
                                   "; stop ZooKeeper and move it away"));
  }
  ExportReport report;
  report.zxid = consensus::Zxid(static_cast<consensus::Epoch>(epoch), 0);
  report.snapshot =
      absl::StrCat(target, "/snapshot.", absl::Hex(report.zxid.value()));
  Describe(state, report);

  RETURN_IF_ERROR(MakeDirectories(parent));
  std::string partial = target + ".XXXXXX";
  if (mkdtemp(partial.data()) == nullptr)
    return SystemError(absl::StrCat("cannot write to ", parent), errno);
  const absl::Cleanup remover = [&] {
    std::filesystem::remove_all(partial, error);
  };
  RETURN_IF_ERROR(
      WriteDataFiles(state, report, AccountFor(parent), partial, progress));
  if (std::rename(partial.c_str(), target.c_str()) != 0)
    return SystemError(absl::StrCat("cannot create ", target), errno);
  RETURN_IF_ERROR(SyncDirectory(parent));
  return report;
}

}  // namespace quorate::tools::zk
