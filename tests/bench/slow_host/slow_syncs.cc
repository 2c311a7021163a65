#include "tests/bench/slow_host/slow_syncs.h"

#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cstddef>
#include <cstdint>
#include <iterator>
#include <thread>

#include "tests/bench/slow_host/delay_line.h"

namespace quorate::bench {

int InterceptSyncs() {
  sock_filter filter[] = {
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr)),
      BPF_JUMP(BPF_JMP | BPF_JEQ, SYS_fsync, 1, 0),
      BPF_JUMP(BPF_JMP | BPF_JEQ, SYS_fdatasync, 0, 1),
      BPF_STMT(BPF_RET, SECCOMP_RET_USER_NOTIF),
      // This one succeeds at once.
      BPF_JUMP(BPF_JMP | BPF_JEQ, SYS_sync_file_range, 0, 1),
      BPF_STMT(BPF_RET, SECCOMP_RET_ERRNO),
      BPF_STMT(BPF_RET, SECCOMP_RET_ALLOW),
  };
  const sock_fprog program = {std::size(filter), filter};
  if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0) return -1;
  return static_cast<int>(syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER,
                                  SECCOMP_FILTER_FLAG_NEW_LISTENER, &program));
}

void AnswerSyncs(int listener, std::chrono::microseconds duration,
                 const std::string& stall_file) {
  DelayLine<uint64_t> syncs(duration);
  while (true) {
    seccomp_notif call = {};
    if (syncs.Wait(listener) &&
        ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, &call) == 0) {
      syncs.Add(call.id);
    }
    while (const auto id = syncs.TakeDue()) {
      while (access(stall_file.c_str(), F_OK) == 0) {
        std::this_thread::sleep_for(std::chrono::milliseconds(1));
      }
      seccomp_notif_resp success = {};
      success.id = *id;
      ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &success);
    }
  }
}

}  // namespace quorate::bench
