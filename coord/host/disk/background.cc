#include "coord/host/disk/background.h"

#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cstdint>

namespace quorate::server {
namespace {

constexpr int kNice = 5;
// From linux/ioprio.h: the lowest level of the class "best effort". The class
// "idle" might wait for ever on a busy disk.
constexpr int kWhoIsProcess = 1;
constexpr int kLowestBestEffort = 2 << 13 | 7;

// Shorter ones would cost more than they give.
constexpr int64_t kLeastRestUs = 1'000;
constexpr int64_t kMostRestUs = 100'000;

}  // namespace

void EnterBackground() {
  // Both work on the thread alone.
  const auto thread = static_cast<id_t>(::syscall(SYS_gettid));
  (void)::setpriority(PRIO_PROCESS, thread, kNice);
  (void)::syscall(SYS_ioprio_set, kWhoIsProcess, thread, kLowestBestEffort);
}

int64_t RestUs(int64_t worked_us) {
  return worked_us < kLeastRestUs ? 0 : std::min(worked_us, kMostRestUs);
}

}  // namespace quorate::server
