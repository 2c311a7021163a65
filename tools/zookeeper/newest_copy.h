// The rule of the move and of the way back: no copy of the data replaces a
// newer one. Copies rank by their last zxid. Between machines, the founders and
// ZooKeeper's election compare the same zxids.

#ifndef QUORATE_TOOLS_ZOOKEEPER_NEWEST_COPY_H_
#define QUORATE_TOOLS_ZOOKEEPER_NEWEST_COPY_H_

#include <cstdint>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "coord/base/zxid.h"
#include "coord/zookeeper/import/data_directory.h"

namespace quorate::tools::zk {

// In ZooKeeper's dataDir, while go-back replaces the files.
inline constexpr char kStagedName[] = "version-2.from-quorate";

// After the member's directory, this names the file with which the image notes
// that it has dealt with ZooKeeper's files. If the directory is lost later,
// they are outdated.
inline constexpr char kImageMarkSuffix[] = ".imported";

// The last zxids of the copies that one machine has. All are of one history.
struct Copies {
  std::optional<consensus::Zxid> zookeeper = {};
  std::optional<consensus::Zxid> member = {};
  std::optional<consensus::Zxid> snapshot = {};
  // The member's later records, such as those of elections, hold no data.
  consensus::Zxid last_write = {};
};

enum class Copy : uint8_t { kNone, kZooKeeper, kMember, kSnapshot };

// Returns the copy that ZooKeeper is to serve. Local: the one that the operator
// has asked for is older than another.
absl::StatusOr<Copy> ChooseCopy(const Copies& copies);

// Local: a member has newer data than these files, so they must not found an
// ensemble. `directory` is the member's.
absl::Status CheckNotOutdated(const zookeeper::importer::Directories& zookeeper,
                              const std::string& directory);

}  // namespace quorate::tools::zk

#endif  // QUORATE_TOOLS_ZOOKEEPER_NEWEST_COPY_H_
