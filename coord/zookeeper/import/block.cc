#include "coord/zookeeper/import/block.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <set>
#include <system_error>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/storage_error.h"
#include "coord/zookeeper/protocol/jute.h"

namespace quorate::zookeeper::importer {
namespace {

constexpr char kBlockText[] =
    "\nQuorate has taken over this server's data, so these files lack all "
    "later writes.\n"
    "This file keeps ZooKeeper from serving them. To return to ZooKeeper with "
    "the\n"
    "current data, run `quorate zookeeper go-back`.\n";

bool IsPresent(const std::string& path) {
  return access(path.c_str(), F_OK) == 0;
}

absl::Status SyncNames(const std::string& directory) {
  const int fd = open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  const int error = fd >= 0 && fsync(fd) == 0 ? 0 : errno;
  if (fd >= 0) close(fd);
  return error == 0 ? absl::OkStatus()
                    : storage::SystemError("fsync", directory, error);
}

std::string VersionDirectory(const std::string& directory) {
  const std::filesystem::path path =
      std::filesystem::path(directory + "/").lexically_normal().parent_path();
  return (path.filename() == "version-2" ? path : path / "version-2").string();
}

const std::string& LogParent(const Directories& zookeeper) {
  return zookeeper.log.empty() ? zookeeper.data : zookeeper.log;
}

// After most kinds of damage, ZooKeeper falls back to an older snapshot. A null
// list of ACLs ends the server instead.
std::string FatalSnapshot() {
  std::string bytes;
  JuteWriter out(bytes);
  out.Raw("ZKSN");
  out.Int(2);    // the version
  out.Long(-1);  // the database's id
  out.Count(0);  // sessions
  out.Count(1);  // lists of ACLs
  out.Long(1);
  out.Null();
  out.Raw(kBlockText);
  out.String("/");  // marks a snapshot as complete
  return bytes;
}

// ZooKeeper ignores a snapshot that is torn, or that its user cannot read.
absl::Status AddBlockingFile(const std::string& directory, const char* name,
                             const std::string& content) {
  const std::string path = storage::JoinPath(directory, name);
  if (IsPresent(path)) return absl::OkStatus();
  std::string partial = storage::JoinPath(directory, "quorate.XXXXXX");
  const int fd = mkostemp(partial.data(), O_CLOEXEC);
  if (fd < 0) {
    return errno == ENOENT ? absl::OkStatus()
                           : storage::SystemError("create", path, errno);
  }
  const absl::Cleanup cleanup = [&] {
    close(fd);
    unlink(partial.c_str());
  };
  errno = ENOSPC;  // A short write sets none.
  if (write(fd, content.data(), content.size()) != std::ssize(content) ||
      fchmod(fd, 0644) != 0 || fsync(fd) != 0 ||
      std::rename(partial.c_str(), path.c_str()) != 0) {
    return storage::SystemError("write", path, errno);
  }
  return SyncNames(directory);
}

std::set<std::string> BlockingFiles(const Directories& zookeeper) {
  std::set<std::string> paths;
  for (const std::string& parent : {zookeeper.data, LogParent(zookeeper)}) {
    for (const char* name : {kBlockingSnapshot, kBlockingLog}) {
      const std::string path =
          storage::JoinPath(VersionDirectory(parent), name);
      if (IsPresent(path)) paths.insert(path);
    }
  }
  return paths;
}

}  // namespace

absl::Status BlockZooKeeper(const Directories& zookeeper) {
  absl::Status status = AddBlockingFile(VersionDirectory(zookeeper.data),
                                        kBlockingSnapshot, FatalSnapshot());
  status.Update(AddBlockingFile(VersionDirectory(LogParent(zookeeper)),
                                kBlockingLog, kBlockText));
  return status;
}

absl::Status UnblockZooKeeper(const Directories& zookeeper) {
  for (const std::string& path : BlockingFiles(zookeeper)) {
    if (unlink(path.c_str()) != 0 && errno != ENOENT)
      return storage::SystemError("unlink", path, errno);
    RETURN_IF_ERROR(SyncNames(path.substr(0, path.rfind('/'))));
  }
  return absl::OkStatus();
}

bool IsBlocked(const Directories& zookeeper) {
  return !BlockingFiles(zookeeper).empty();
}

std::string HowToUnblock(const Directories& zookeeper) {
  return "delete " + absl::StrJoin(BlockingFiles(zookeeper), " and ");
}

}  // namespace quorate::zookeeper::importer
