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

namespace quorate::zookeeper::importer {
namespace {

absl::Status CreateMark(storage::FileSystem& files,
                        const std::string& directory, const std::string& name) {
  const auto file = files.Open(storage::JoinPath(directory, name),
                               storage::OpenMode::kCreate);
  if (!absl::IsAlreadyExists(file.status())) RETURN_IF_ERROR(file.status());
  return files.SyncDirectory(directory);
}

}  // namespace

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
  return absl::FailedPreconditionError(absl::StrFormat(
      "ZooKeeper has served since the member took over: its files in %s have "
      "moved on from zxid 0x%x to 0x%x",
      zookeeper.data, imported.value(), rank.value()));
}

}  // namespace quorate::zookeeper::importer
