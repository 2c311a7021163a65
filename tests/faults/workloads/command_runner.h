// CommandRunner: runs `quorate` as a script would, and records how it ended.
//
// Command N leaves its output in N.out and N.err. Errors are those of this
// machine, not of the command. Thread-safe.

#ifndef QUORATE_TESTS_FAULTS_WORKLOADS_COMMAND_RUNNER_H_
#define QUORATE_TESTS_FAULTS_WORKLOADS_COMMAND_RUNNER_H_

#include <atomic>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "coord/runtime/json.h"
#include "coord/runtime/tls/files.h"
#include "tests/faults/checkers/commands.h"

namespace quorate::faults {

struct CommandPlan {
  CommandKind kind = CommandKind::kRead;
  std::vector<std::string> arguments = {};
  // For a producer, which reads it from a pipe. It must fit into the pipe.
  LineSet input = {};
  // Stops it as `docker stop` does: SIGTERM after this time, and SIGKILL
  // kStopLimit later. The pipe stays open until then.
  std::optional<absl::Duration> stop_after = std::nullopt;
};

struct CommandResult {
  CommandRun run = {};             // without what must be taken from `printed`
  std::vector<Json> printed = {};  // the lines of its standard output
};

class CommandRunner {
 public:
  CommandRunner(std::string program, std::string directory, TlsFiles tls)
      : program_(std::move(program)),
        directory_(std::move(directory)),
        tls_(std::move(tls)) {}

  // Adds --json. Kills a command that runs for a minute.
  absl::StatusOr<CommandResult> Run(const CommandPlan& plan);

 private:
  const std::string program_;
  const std::string directory_;
  const TlsFiles tls_;
  std::atomic<int> last_number_ = 0;
};

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_WORKLOADS_COMMAND_RUNNER_H_
