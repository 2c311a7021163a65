// ScratchDirectory: a private directory that is removed with all its content.

#ifndef QUORATE_TOOLS_ZOOKEEPER_SCRATCH_DIRECTORY_H_
#define QUORATE_TOOLS_ZOOKEEPER_SCRATCH_DIRECTORY_H_

#include <memory>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace quorate::tools::zk {

class ScratchDirectory {
 public:
  // Without `parent`, it is in the system's directory for temporary files.
  static absl::StatusOr<std::unique_ptr<ScratchDirectory>> Create(
      std::string parent = "");
  ~ScratchDirectory();
  ScratchDirectory(const ScratchDirectory&) = delete;
  ScratchDirectory& operator=(const ScratchDirectory&) = delete;

  const std::string& path() const { return path_; }

 private:
  explicit ScratchDirectory(std::string path) : path_(std::move(path)) {}

  const std::string path_;
};

}  // namespace quorate::tools::zk

#endif  // QUORATE_TOOLS_ZOOKEEPER_SCRATCH_DIRECTORY_H_
