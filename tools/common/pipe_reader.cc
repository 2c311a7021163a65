#include "tools/common/pipe_reader.h"

#include <poll.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <ios>
#include <ostream>

#include "tools/common/interrupt.h"

namespace quorate::tools {
namespace {

// Nobody tells when a pipe has become empty.
constexpr int kLookAgainMs = 5;
// Who has read a block, and wants no more, is gone so soon.
constexpr int kGoesMs = 50;

bool IsPipe(int fd) {
  struct stat about = {};
  return fstat(fd, &about) == 0 && S_ISFIFO(about.st_mode);
}

bool GoesWithin(int fd, int timeout_ms) {
  pollfd waited = {.fd = fd, .events = 0, .revents = 0};
  return poll(&waited, 1, timeout_ms) == 1 && (waited.revents & POLLERR) != 0;
}

}  // namespace

bool IsReaderGone(int fd) { return IsPipe(fd) && GoesWithin(fd, 0); }

bool IsStillRead(std::ostream& out) {
  if (IsReaderGone(STDOUT_FILENO)) out.setstate(std::ios::badbit);
  return out.good();
}

bool AwaitReader(int fd, const Interrupt& interrupt) {
  if (!IsPipe(fd)) return true;
  int unread = 0;
  while (ioctl(fd, FIONREAD, &unread) == 0 && unread > 0) {
    if (interrupt.HasCome() || GoesWithin(fd, kLookAgainMs)) return false;
  }
  return !GoesWithin(fd, kGoesMs);
}

}  // namespace quorate::tools
