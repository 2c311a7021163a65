// The files in a member's directory that keep it and the ZooKeeper server of
// the same machine from serving each other's outdated data.

#ifndef QUORATE_COORD_ZOOKEEPER_IMPORT_MARKS_H_
#define QUORATE_COORD_ZOOKEEPER_IMPORT_MARKS_H_

#include <optional>
#include <string>

#include "absl/status/status.h"
#include "coord/base/zxid.h"
#include "coord/runtime/file_system.h"
#include "coord/zookeeper/import/data_directory.h"

namespace quorate::zookeeper::importer {

inline constexpr char kImportPrefix[] = "imported-from-zookeeper-";
// A file of this name says that ZooKeeper has been given the member's data.
inline constexpr char kRetiredName[] = "went-back-to-zookeeper";
// A file of this name says that ZooKeeper keeps serving beside this member.
inline constexpr char kRehearsalName[] = "rehearsal";

bool IsRehearsal(storage::FileSystem& files, const std::string& directory);

bool IsRetired(storage::FileSystem& files, const std::string& directory);
absl::Status Retire(storage::FileSystem& files, const std::string& directory);

// Records durably how far ZooKeeper's files reach (RankFiles()) when the member
// takes over. The zxid is in the name of an empty file, so it is never torn.
absl::Status MarkImport(storage::FileSystem& files,
                        const std::string& directory, Zxid rank);
std::optional<Zxid> FindImportMark(storage::FileSystem& files,
                                   const std::string& directory);

// Returns FailedPrecondition if ZooKeeper's files reach beyond `imported`, so
// that ZooKeeper has served since. Files that cannot be read count as
// unchanged, because an operator removes them sooner or later.
absl::Status CheckUnchanged(storage::FileSystem& files,
                            const Directories& zookeeper, Zxid imported);

}  // namespace quorate::zookeeper::importer

#endif  // QUORATE_COORD_ZOOKEEPER_IMPORT_MARKS_H_
