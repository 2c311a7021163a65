#include "tools/zookeeper/scratch_directory.h"

#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <memory>
#include <string>
#include <system_error>

#include "absl/memory/memory.h"
#include "tools/common/failure.h"

namespace quorate::tools::zk {

absl::StatusOr<std::unique_ptr<ScratchDirectory>> ScratchDirectory::Create(
    std::string parent) {
  std::error_code error;
  if (parent.empty()) parent = std::filesystem::temp_directory_path(error);
  if (error) parent = "/tmp";
  std::string path = parent + "/quorate-scratch-XXXXXX";
  if (mkdtemp(path.data()) == nullptr)
    return SystemError("cannot create a directory in " + parent, errno);
  return absl::WrapUnique(new ScratchDirectory(path));
}

ScratchDirectory::~ScratchDirectory() {
  std::error_code ignored;
  std::filesystem::remove_all(path_, ignored);
}

}  // namespace quorate::tools::zk
