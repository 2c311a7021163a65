// Processes: those of one stage. They end with it, however the drill ends.
//
// Each has a directory of its own, and a log in it. Errors are Local.
// Not thread-safe.

#ifndef QUORATE_TOOLS_DRILL_PROCESSES_H_
#define QUORATE_TOOLS_DRILL_PROCESSES_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "tools/cluster/process.h"

namespace quorate::tools {

class Processes {
 public:
  // `kind`: what they are called, as in "member 1".
  explicit Processes(std::string directory, std::string kind = "member")
      : directory_(std::move(directory)), kind_(std::move(kind)) {}

  // "DIRECTORY/KIND-N", made if it is not there.
  absl::StatusOr<std::string> Home(uint64_t id) const;

  // The program's path has no symbolic links in it.
  absl::Status Start(uint64_t id, const std::string& program,
                     const std::vector<std::string>& arguments);
  // Runs a program to completion in the directory of `id`.
  absl::Status Run(uint64_t id, const std::string& program,
                   const std::vector<std::string>& arguments) const;
  // Asks it to end, and after a while kills it. Nothing to do if it has ended.
  absl::Status Stop(uint64_t id);
  // Sends a signal. REQUIRES: the process was started and not stopped.
  absl::Status Signal(uint64_t id, int signal) const {
    return processes_.at(id)->Signal(signal);
  }
  // Deletes the folder "data" in its directory.
  absl::Status Wipe(uint64_t id) const;
  // The last line of the log of one that has ended by itself.
  std::optional<std::string> Ended(uint64_t id) const;
  // Started and not stopped.
  std::vector<uint64_t> Ids() const;

 private:
  absl::StatusOr<StartOptions> OptionsOf(
      uint64_t id, const std::string& program,
      const std::vector<std::string>& arguments) const;

  const std::string directory_;
  const std::string kind_;
  std::map<uint64_t, std::unique_ptr<ChildProcess>> processes_;
};

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_DRILL_PROCESSES_H_
