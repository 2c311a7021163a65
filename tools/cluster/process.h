// Processes of a local cluster: started detached, told from others, signalled.
//
// A pid alone names nobody: it is used again once its process is gone. So a
// process is known by pid, start time and boot, and is signalled only if all of
// them fit. Its program does not count: that may be renamed while it runs.

#ifndef QUORATE_TOOLS_CLUSTER_PROCESS_H_
#define QUORATE_TOOLS_CLUSTER_PROCESS_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"

namespace quorate::tools {

struct Process {
  int pid = 0;               // 0: none
  uint64_t start_ticks = 0;  // since boot
  std::string boot_id;

  bool operator==(const Process&) const = default;
};

enum class ProcessState {
  kGone,  // has ended, or the pid is another's by now
  kRunning,
  kPaused,  // by SIGSTOP
};
ProcessState StateOf(const Process& process);

// The process that has this pid now, or no process.
Process ProcessWithPid(int pid);

// Whether it runs, and in another working directory than this one: whoever
// copies a file that names a process copies no process. False if that cannot be
// told, as for a process of another user.
bool RunsElsewhere(const Process& process, const std::string& directory);

struct StartOptions {
  std::string executable;
  std::vector<std::string> arguments;  // without the program's name
  // "NAME=VALUE", beside our own environment, or in place of what it says.
  std::vector<std::string> environment = {};
  std::string working_directory = ".";
  std::string log_path;          // standard output and error; appended to
  std::string output_path = {};  // if set, standard output goes here instead
  // Called with the process before it runs: what this writes down is known even
  // if we die right then. On an error the process ends without having run.
  std::function<absl::Status(const Process&)> record = {};
  // It is killed when the thread that starts it ends, however that ends. Else
  // it outlives us.
  bool ends_with_us = false;
};

// Starts a process in a session of its own. Local: it could
// not be started.
absl::StatusOr<Process> StartDetached(const StartOptions& options);

// Sends `signal` to the process, and never to another. OK if it is gone. Local:
// it may not be signalled. After SIGSTOP no thread of it runs any more.
absl::Status SendSignal(const Process& process, int signal);

// Waits until it is gone; false: it was still there after `timeout`.
bool WaitUntilGone(const Process& process, absl::Duration timeout);

// How a child of ours that is gone has ended: its exit code, or 128 + signal.
// Nothing if it is not our child, or was asked about before.
std::optional<int> TakeExitCode(const Process& process);

// Returns the last line of a file that is not blank, or "" if there is none.
std::string LastLine(const std::string& path);

// Supervises one process of a drill or test. The process is killed when this
// object is destroyed or when the thread that started it ends.
//
// Exit codes are 128 + N if signal N ended the process. Errors are Local.
// Thread-safe.
class ChildProcess {
 public:
  static absl::StatusOr<std::unique_ptr<ChildProcess>> Start(
      StartOptions options);
  // Runs a program to completion. Fails, quoting the last line of its log,
  // unless it exits with code 0 within `timeout`.
  static absl::Status Run(StartOptions options, absl::Duration timeout);

  ChildProcess(const ChildProcess&) = delete;
  ChildProcess& operator=(const ChildProcess&) = delete;
  ~ChildProcess() { Kill().IgnoreError(); }

  int pid() const { return process_.pid; }
  ProcessState state() const { return StateOf(process_); }
  std::string LastLogLine() const { return LastLine(log_path_); }

  absl::Status Signal(int signal) const { return SendSignal(process_, signal); }
  // Returns the exit code, or nothing if the process outlives `timeout`.
  std::optional<int> Wait(absl::Duration timeout);
  // Sends SIGKILL unless the process has exited, and returns its exit code.
  absl::StatusOr<int> Kill();
  // Sends SIGTERM, and SIGKILL after `timeout`. Returns the exit code.
  absl::StatusOr<int> Stop(absl::Duration timeout);

 private:
  ChildProcess(Process process, std::string log_path)
      : process_(std::move(process)), log_path_(std::move(log_path)) {}

  const Process process_;
  const std::string log_path_;
  std::mutex mutex_;
  std::optional<int> exit_code_;  // the kernel reports it only once
};

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_CLUSTER_PROCESS_H_
