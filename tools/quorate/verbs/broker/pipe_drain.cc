#include "tools/quorate/verbs/broker/pipe_drain.h"

#include <sys/ioctl.h>
#include <sys/stat.h>

#include <algorithm>
#include <chrono>
#include <thread>

#include "tools/common/interrupt.h"
#include "tools/common/pipe_reader.h"

namespace quorate::tools {

void AwaitEmptyPipe(int fd, const Interrupt& interrupt) {
  constexpr std::chrono::microseconds kLongestPause(5'000);
  struct stat about = {};
  if (fstat(fd, &about) != 0 || !S_ISFIFO(about.st_mode)) return;
  std::chrono::microseconds pause(20);
  int unread = 0;
  while (ioctl(fd, FIONREAD, &unread) == 0 && unread > 0 &&
         !interrupt.HasCome() && !IsReaderGone(fd)) {
    std::this_thread::sleep_for(pause);
    pause = std::min(2 * pause, kLongestPause);
  }
}

}  // namespace quorate::tools
