#include "tests/faults/workloads/command_runner.h"

#include <fcntl.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstddef>
#include <iterator>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/string_view.h"
#include "absl/time/time.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/json.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/commands.h"
#include "tests/faults/workloads/clock.h"
#include "tools/cluster/process.h"
#include "tools/common/atomic_file.h"
#include "tools/common/failure.h"

namespace quorate::faults {
namespace {

constexpr Micros kLongestRun = 60'000'000;
constexpr size_t kMaxOutputBytes = 256 << 20;

// A named pipe, which shows whether a command has read its input.
class InputPipe {
 public:
  InputPipe() = default;
  InputPipe(const InputPipe&) = delete;
  InputPipe& operator=(const InputPipe&) = delete;
  ~InputPipe() { Close(); }

  absl::Status Fill(const std::string& path, const LineSet& lines) {
    const std::string text = absl::StrJoin(lines, "\n") + "\n";
    // Opening it for both directions does not wait for a reader.
    if (mkfifo(path.c_str(), 0600) == 0) {
      fd_ = open(path.c_str(), O_RDWR | O_CLOEXEC | O_NONBLOCK);
    }
    if (fd_ < 0 || write(fd_, text.data(), text.size()) != std::ssize(text)) {
      return tools::SystemError(absl::StrCat("cannot fill ", path), errno);
    }
    return absl::OkStatus();
  }

  bool IsEmpty() const {
    int bytes = 0;
    return fd_ < 0 || (ioctl(fd_, FIONREAD, &bytes) == 0 && bytes == 0);
  }

  void Close() {
    if (fd_ >= 0) close(std::exchange(fd_, -1));
  }

 private:
  int fd_ = -1;
};

// Returns the exit code.
absl::StatusOr<int> Supervise(const CommandPlan& plan,
                              tools::ChildProcess& child, InputPipe& pipe,
                              CommandRun& run) {
  Micros kill_at = run.started + kLongestRun;
  while (Now() < kill_at) {
    if (const auto code = child.Wait(absl::Milliseconds(10))) return *code;
    if (!plan.stop_after) {
      if (pipe.IsEmpty()) pipe.Close();
    } else if (run.signalled == kNever &&
               absl::Microseconds(Now() - run.started) >= *plan.stop_after) {
      RETURN_IF_ERROR(child.Signal(SIGTERM));
      run.signalled = Now();
      kill_at = run.signalled + kStopLimit;
    }
  }
  run.was_killed = true;
  return child.Kill();
}

absl::StatusOr<std::vector<Json>> ReadJsonLines(const std::string& path) {
  ASSIGN_OR_RETURN(const std::string text,
                   tools::ReadFile(path, kMaxOutputBytes));
  std::vector<absl::string_view> lines = absl::StrSplit(text, '\n');
  lines.pop_back();  // It is empty, or a signal has cut it short.
  std::vector<Json> values;
  for (const absl::string_view line : lines) {
    ASSIGN_OR_RETURN(Json value, Json::Parse(line));
    values.push_back(std::move(value));
  }
  return values;
}

}  // namespace

absl::StatusOr<CommandResult> CommandRunner::Run(const CommandPlan& plan) {
  CommandRun run = {.number = ++last_number_,
                    .kind = plan.kind,
                    .arguments = absl::StrJoin(plan.arguments, " ")};
  const std::string files = absl::StrCat(directory_, "/", run.number);
  tools::StartOptions options = {
      .executable = program_,
      .arguments = plan.arguments,
      // The caller's QUORATE_DIR would name the brokers of another cluster.
      .environment = {"QUORATE_DIR=", "QUORATE_TLS_CERT=" + tls_.cert,
                      "QUORATE_TLS_KEY=" + tls_.key,
                      "QUORATE_TLS_CA=" + tls_.ca},
      .log_path = files + ".err",
      .output_path = files + ".out"};
  options.arguments.emplace_back("--json");
  InputPipe pipe;
  if (!plan.input.empty()) {
    RETURN_IF_ERROR(pipe.Fill(files + ".in", plan.input));
    options.arguments.push_back(absl::StrCat("--file=", files, ".in"));
  }
  run.started = Now();
  ASSIGN_OR_RETURN(const auto child, tools::ChildProcess::Start(options));
  ASSIGN_OR_RETURN(run.exit_code, Supervise(plan, *child, pipe, run));
  run.ended = Now();
  run.last_error = child->LastLogLine();
  // Only a signal excuses a command that leaves its input in the pipe.
  if (pipe.IsEmpty() || run.signalled == kNever || run.exit_code == 0) {
    run.input = plan.input;
  }
  ASSIGN_OR_RETURN(std::vector<Json> printed,
                   ReadJsonLines(options.output_path));
  return CommandResult{.run = std::move(run), .printed = std::move(printed)};
}

}  // namespace quorate::faults
