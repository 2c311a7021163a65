// CoorddProcess: a coordd that a test runs, with a directory and free ports of
// its own; killed at the latest when this goes.

#ifndef QUORATE_COORD_SERVER_TESTING_COORDD_PROCESS_H_
#define QUORATE_COORD_SERVER_TESTING_COORDD_PROCESS_H_

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "tools/cluster/process.h"

namespace quorate::server {

// The path of coordd in the runfiles of a test that lists it in `data`.
inline constexpr char kCoorddProgram[] = "coord/server/coordd";

// A TCP port of 127.0.0.1 that nobody has at this moment; another one at each
// call. Not thread-safe.
int FreePort();

// A fresh directory below the test's own, empty.
std::string FreshDirectory();

// Waits until `is_so` says so, for half a minute at most.
bool Eventually(absl::FunctionRef<bool()> is_so);

class CoorddProcess {
 public:
  // `program` is where coordd is, `flags` what it is given.
  CoorddProcess(std::string program, std::vector<std::string> flags,
                std::vector<std::string> environment = {});

  // Sends a signal.
  void Kill(int signal);
  // From now on it has no more file descriptors than that.
  void LimitOpenFiles(uint64_t most);
  // Waits until it has ended: its exit code, or -N if signal N has ended it.
  // -1000: it did not end within half a minute, and was killed.
  int Wait();
  // Waits until its stderr has `text`. False: it ended before, or half a minute
  // went by.
  bool WaitFor(const std::string& text);

  tools::ProcessState state() { return child_->state(); }
  std::string Stdout() const;
  std::string Stderr() const;
  // The last line on stderr.
  std::string LastLine() const { return child_->LastLogLine(); }

 private:
  std::string stdout_path_;
  std::string stderr_path_;
  std::unique_ptr<tools::ChildProcess> child_;
};

}  // namespace quorate::server

#endif  // QUORATE_COORD_SERVER_TESTING_COORDD_PROCESS_H_
