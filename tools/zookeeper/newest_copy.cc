#include "tools/zookeeper/newest_copy.h"

#include "absl/strings/str_cat.h"
#include "coord/runtime/posix_file_system.h"
#include "coord/zookeeper/import/block.h"
#include "coord/zookeeper/import/marks.h"
#include "tools/common/atomic_file.h"
#include "tools/common/failure.h"

namespace quorate::tools::zk {

absl::StatusOr<Copy> ChooseCopy(const Copies& copies) {
  if (copies.snapshot && *copies.snapshot < copies.last_write) {
    return LocalError(absl::StrCat(
        "the snapshot ends at zxid ", ToString(*copies.snapshot),
        ", but the member has writes up to ", ToString(copies.last_write),
        ". Leave --snapshot out, or make a newer file from the newest member's "
        "directory with `quorate snapshot from-log`. To give up those writes, "
        "move the member's directory away"));
  }
  const auto offered = copies.snapshot ? copies.snapshot : copies.member;
  if (!offered) return copies.zookeeper ? Copy::kZooKeeper : Copy::kNone;
  if (copies.zookeeper > offered) {
    return LocalError(absl::StrCat(
        "ZooKeeper's files reach zxid ", ToString(*copies.zookeeper),
        ", but the ", copies.snapshot ? "snapshot" : "member's log",
        " ends at ", ToString(*offered),
        ". To replace them by that older data, pass --force"));
  }
  return copies.snapshot ? Copy::kSnapshot : Copy::kMember;
}

absl::Status CheckNotOutdated(const zookeeper::importer::Directories& zookeeper,
                              const std::string& directory) {
  if (zookeeper::importer::IsRetired(*storage::MakePosixFileSystem(),
                                     directory) &&
      FileExists(storage::JoinPath(zookeeper.data, kStagedName))) {
    return LocalError(
        "`quorate zookeeper go-back` was interrupted; run it again first");
  }
  if (!zookeeper::importer::IsBlocked(zookeeper)) return absl::OkStatus();
  return LocalError(absl::StrCat(
      "a member has taken over the files in ", zookeeper.data,
      ", so they lack all later writes. A member that lost its disk needs no "
      "conversion: start coordd. To move again, run `quorate zookeeper "
      "go-back` first. To give up those writes, ",
      zookeeper::importer::HowToUnblock(zookeeper)));
}

}  // namespace quorate::tools::zk
