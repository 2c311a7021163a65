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
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "absl/cleanup/cleanup.h"
#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/string_view.h"
#include "coord/base/status_macros.h"
#include "coord/replica/sessions/password.h"
#include "coord/runtime/file_system.h"
#include "coord/runtime/posix_file_system.h"
#include "coord/tree/acl.h"
#include "coord/tree/tree.h"
#include "coord/zookeeper/export/data_files.h"
#include "tools/common/atomic_file.h"
#include "tools/common/failure.h"
#include "tools/zookeeper/account.h"
#include "tools/zookeeper/plan.h"
#include "tools/zookeeper/settings.h"

namespace quorate::tools::zk {
namespace {

namespace exporter = zookeeper::exporter;
using zookeeper::importer::ProgressCallback;

constexpr size_t kDefaultJuteMaxBuffer = 0xfffff;

absl::Status MakeDurableDirectories(const std::string& path) {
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

// A znode that has its parent's ACL is counted, but not named.
void WarnOfRoles(const tree::Tree& tree, ExportReport& report) {
  constexpr size_t kMaxNamed = 100;
  const auto is_role = [](const tree::AclEntry& entry) {
    return entry.identity.scheme == tree::kRoleScheme;
  };
  size_t count = 0;
  std::vector<std::string> tops;
  for (const tree::Znode* node = &tree.root(); node != nullptr;
       node = tree::Tree::Next(*node)) {
    if (std::ranges::none_of(*tree.AclOf(*node), is_role)) continue;
    ++count;
    if (node->parent() == nullptr || node->parent()->acl() != node->acl())
      tops.push_back(Printable(node->Path()));
  }
  if (count == 0) return;
  if (const size_t all = tops.size(); all > kMaxNamed) {
    tops.resize(kMaxNamed);
    tops.push_back(absl::StrCat("and ", all - kMaxNamed, " more"));
  }
  report.warnings.push_back(absl::StrCat(
      "ZooKeeper ignores ACL entries of the scheme role, so operators and "
      "brokers lose those permissions. The znodes with such entries, ",
      count, " in all, are at and below: ", absl::StrJoin(tops, ", "),
      ". If the ensemble still serves, replace the entries first, with "
      "`quorate acl set`: use --recursive where a whole subtree has one ACL, "
      "and --only elsewhere. /broker needs a command of its own. Otherwise "
      "start ZooKeeper with "
      "-Dzookeeper.DigestAuthenticationProvider.superDigest=USER:HASH, log in "
      "as that user, and replace them with `setAcl` in zkCli.sh"));
}

}  // namespace

ExportReport DescribeExport(const tree::StateMachine& state) {
  ExportReport report;
  const tree::Tree& tree = state.tree();
  report.znodes = tree.size();
  report.sessions = state.sessions().sessions().size();
  for (const auto& [id, session] : state.sessions().sessions()) {
    if (replica::PasswordMatches(id, session->password,
                                 replica::DerivedPassword(id)))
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
  WarnOfRoles(tree, report);
  return report;
}

absl::StatusOr<std::string> SetAside(const std::string& path,
                                     const std::string& stem) {
  std::string aside;
  for (int number = 1; aside.empty() || FileExists(aside); ++number)
    aside = absl::StrCat(stem.empty() ? path : stem, ".old", number);
  if (std::rename(path.c_str(), aside.c_str()) != 0)
    return SystemError(absl::StrCat("cannot rename ", path, " to ", aside),
                       errno);
  RETURN_IF_ERROR(SyncDirectory(DirectoryOf(path)));
  return aside;
}

absl::Status HandOverFiles(const std::string& directory) {
  const Account owner = AccountFor(DirectoryOf(directory));
  std::error_code error;
  for (const auto& file : std::filesystem::directory_iterator(directory, error))
    RETURN_IF_ERROR(GiveTo(owner, file.path().string()));
  if (error) return SystemError("cannot read " + directory, error.value());
  if (chmod(directory.c_str(), 0750) != 0)
    return SystemError(absl::StrCat("chmod ", directory), errno);
  RETURN_IF_ERROR(GiveTo(owner, directory));
  return SyncDirectory(directory);
}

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
  ExportReport report = DescribeExport(state);
  report.zxid = consensus::Zxid(static_cast<consensus::Epoch>(epoch), 0);
  report.snapshot =
      storage::JoinPath(target, exporter::SnapshotName(report.zxid));
  report.warnings.emplace_back(
      "if zoo.cfg has a dataLogDir, move the version-2 there away too, because "
      "its logs belong to the old data");

  RETURN_IF_ERROR(MakeDurableDirectories(parent));
  std::string partial = target + ".XXXXXX";
  if (mkdtemp(partial.data()) == nullptr)
    return SystemError(absl::StrCat("cannot write to ", parent), errno);
  const absl::Cleanup remover = [&] {
    std::filesystem::remove_all(partial, error);
  };
  RETURN_IF_ERROR(
      exporter::WriteDataFiles(*storage::MakePosixFileSystem(), partial, state,
                               {report.zxid, report.zxid.epoch()}, progress));
  RETURN_IF_ERROR(HandOverFiles(partial));
  if (std::rename(partial.c_str(), target.c_str()) != 0)
    return SystemError(absl::StrCat("cannot create ", target), errno);
  RETURN_IF_ERROR(SyncDirectory(parent));
  return report;
}

}  // namespace quorate::tools::zk
