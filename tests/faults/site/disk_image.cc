#include "tests/faults/site/disk_image.h"

#include <filesystem>
#include <string>
#include <system_error>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/posix_file_system.h"
#include "coord/storage/hard_state_file.h"
#include "tools/common/failure.h"

namespace quorate::faults {
namespace {

namespace fs = std::filesystem;

std::string PathOf(const Site& site, const DiskImage& image) {
  return absl::StrCat(site.DataDirectoryOf(image.member), ".", image.name);
}

absl::Status ReplaceDirectory(const std::string& from, const std::string& to) {
  std::error_code error;
  fs::remove_all(to, error);
  if (!error) fs::copy(from, to, fs::copy_options::recursive, error);
  if (!error) return absl::OkStatus();
  return tools::LocalError(
      absl::StrCat("cannot copy ", from, " to ", to, ": ", error.message()));
}

// The state file notes which file it is, so a copy is written again in place.
absl::Status HideCopy(const std::string& directory) {
  const auto files = storage::MakePosixFileSystem();
  ASSIGN_OR_RETURN(const storage::HardStateSlot slot,
                   storage::ReadHardState(*files, directory));
  RETURN_IF_ERROR(files->Remove(storage::JoinPath(directory, "state")));
  return storage::HardStateFile::Create(*files, directory, slot.member,
                                        slot.state);
}

}  // namespace

absl::Status SaveImage(Site& site, const DiskImage& image) {
  RETURN_IF_ERROR(site.Pause(image.member));
  absl::Status status =
      ReplaceDirectory(site.DataDirectoryOf(image.member), PathOf(site, image));
  status.Update(site.Resume(image.member));
  return status;
}

absl::Status BootImage(Site& site, const DiskImage& image, Node node) {
  const std::string directory = site.DataDirectoryOf(node);
  RETURN_IF_ERROR(ReplaceDirectory(PathOf(site, image), directory));
  if (const absl::Status hidden = HideCopy(directory); !hidden.ok()) {
    return tools::LocalError(hidden.message());
  }
  return site.Start(node);
}

}  // namespace quorate::faults
