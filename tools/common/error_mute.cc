#include "tools/common/error_mute.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>

#include "absl/status/status.h"
#include "tools/common/failure.h"
#include "tools/common/fd.h"

namespace quorate::tools {
namespace {

bool AreStreamsMerged() {
  struct stat out = {};
  struct stat err = {};
  return fstat(STDOUT_FILENO, &out) == 0 && fstat(STDERR_FILENO, &err) == 0 &&
         out.st_dev == err.st_dev && out.st_ino == err.st_ino;
}

}  // namespace

absl::Status ErrorMute::StartIfMerged() {
  if (!AreStreamsMerged()) return absl::OkStatus();
  original_ = Fd(fcntl(STDERR_FILENO, F_DUPFD_CLOEXEC, 0));
  const Fd nowhere(open("/dev/null", O_WRONLY | O_CLOEXEC));
  if (original_.get() < 0 || nowhere.get() < 0 ||
      dup2(nowhere.get(), STDERR_FILENO) < 0) {
    return SystemError("cannot redirect standard error to /dev/null", errno);
  }
  return absl::OkStatus();
}

void ErrorMute::Stop() {
  if (original_.get() >= 0) dup2(original_.get(), STDERR_FILENO);
  original_.Close();
}

}  // namespace quorate::tools
