#include "coord/zookeeper/import/marks.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/strip.h"
#include "coord/base/status_macros.h"
#include "coord/zookeeper/import/block.h"

namespace quorate::zookeeper::importer {
namespace {

absl::Status CreateMark(storage::FileSystem& files,
                        const std::string& directory, const std::string& name) {
  const auto file = files.Open(storage::JoinPath(directory, name),
                               storage::OpenMode::kCreate);
  if (!absl::IsAlreadyExists(file.status())) RETURN_IF_ERROR(file.status());
  return files.SyncDirectory(directory);
}

bool HasLogs(storage::FileSystem& files, const Directories& zookeeper) {
  const std::string& parent =
      zookeeper.log.empty() ? zookeeper.data : zookeeper.log;
  auto names = files.List(storage::JoinPath(parent, "version-2"));
  if (!names.ok()) names = files.List(parent);
  return names.ok() && std::ranges::any_of(*names, [](const std::string& name) {
           return name.starts_with("log.") && name != kBlockingLog;
         });
}

}  // namespace

bool IsRehearsal(storage::FileSystem& files, const std::string& directory) {
  const auto names = files.List(directory);
  // Release 0.4.0 marks a rehearsal with the largest zxid.
  return (names.ok() && std::ranges::count(*names, kRehearsalName) > 0) ||
         FindImportMark(files, directory) == Zxid::FromValue(UINT64_MAX);
}

bool IsRetired(storage::FileSystem& files, const std::string& directory) {
  const auto names = files.List(directory);
  return names.ok() && std::ranges::count(*names, kRetiredName) > 0;
}

absl::Status Retire(storage::FileSystem& files, const std::string& directory) {
  return CreateMark(files, directory, kRetiredName);
}

absl::Status MarkImport(storage::FileSystem& files,
                        const std::string& directory, Zxid rank) {
  return CreateMark(files, directory,
                    absl::StrCat(kImportPrefix, absl::Hex(rank.value())));
}

// A founder that was started more than once may have several marks.
std::optional<Zxid> FindImportMark(storage::FileSystem& files,
                                   const std::string& directory) {
  std::optional<Zxid> newest;
  for (const std::string& name :
       files.List(directory).value_or(std::vector<std::string>())) {
    absl::string_view digits = name;
    if (uint64_t value = 0; absl::ConsumePrefix(&digits, kImportPrefix) &&
                            absl::SimpleHexAtoi(digits, &value)) {
      newest = std::max(newest.value_or(Zxid()), Zxid::FromValue(value));
    }
  }
  return newest;
}

absl::Status CheckUnchanged(storage::FileSystem& files,
                            const Directories& zookeeper, Zxid imported) {
  const Zxid rank = RankFiles(files, zookeeper).value_or(imported);
  if (rank <= imported) return absl::OkStatus();
  // Release 0.4.0 gave the rank 0 to a server without logs.
  if (imported.IsNone() && !HasLogs(files, zookeeper)) return absl::OkStatus();
  return absl::FailedPreconditionError(absl::StrFormat(
      "ZooKeeper has served since the member took over: its files in %s have "
      "moved on from zxid 0x%x to 0x%x",
      zookeeper.data, imported.value(), rank.value()));
}

}  // namespace quorate::zookeeper::importer
