#include "tools/quorate/verbs/broker/orphan_guard.h"

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/wait.h>

#include <cerrno>
#include <csignal>

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "coord/runtime/posix_file_system.h"
#include "coord/runtime/random_bits.h"
#include "tools/common/atomic_file.h"
#include "tools/common/failure.h"

namespace quorate::tools {
namespace {

// Returns whether any process had `text` in its environment.
bool KillProcessesWith(const std::string& text) {
  constexpr size_t kMaxEnvironmentBytes = 8 << 20;
  bool any = false;
  for (const auto& entry : storage::EntriesOf("/proc")) {
    pid_t pid = 0;
    if (!absl::SimpleAtoi(entry.filename().string(), &pid)) continue;
    const std::string environment =
        ReadFile(entry / "environ", kMaxEnvironmentBytes).value_or("");
    if (absl::StrContains(environment, text)) any |= kill(pid, SIGKILL) == 0;
  }
  return any;
}

}  // namespace

OrphanGuard::OrphanGuard()
    : prefix_(absl::StrCat(absl::Hex(server::RandomBits()), ".")) {}

OrphanGuard::~OrphanGuard() {
  if (commands_ > 0) Kill(prefix_);
}

absl::Status OrphanGuard::Start() {
  int ends[2];
  if (pipe2(ends, O_CLOEXEC) != 0) return SystemError("no pipe", errno);
  const Fd read_end(ends[0]);
  lifeline_ = Fd(ends[1]);
  std::signal(SIGCHLD, SIG_DFL);
  const pid_t child = fork();
  if (child == 0) {
    // The guard leaves our descendants, our process group and our name, so that
    // signals which are meant for those do not reach it.
    setsid();
    prctl(PR_SET_NAME, "orphan-guard");
    if (const pid_t guard = fork(); guard != 0) _exit(guard < 0 ? 1 : 0);
    lifeline_.Close();
    char byte = 0;
    while (read(read_end.get(), &byte, 1) < 0 && errno == EINTR) {
    }
    Kill(prefix_);
    _exit(0);
  }
  int status = 0;
  if (child < 0 || waitpid(child, &status, 0) < 0 || status != 0)
    return LocalError("cannot fork; check the limit on processes, ulimit -u");
  return absl::OkStatus();
}

std::string OrphanGuard::NextMark() {
  return absl::StrCat(prefix_, ++commands_, ".");
}

void OrphanGuard::Kill(const std::string& prefix) {
  // One scan can miss a process that is in the middle of an exec.
  for (int empty_scans = 0; empty_scans < 2;) {
    absl::SleepFor(absl::Milliseconds(5));
    const bool any = KillProcessesWith(absl::StrCat(kVariable, "=", prefix));
    empty_scans = any ? 0 : empty_scans + 1;
  }
}

}  // namespace quorate::tools
