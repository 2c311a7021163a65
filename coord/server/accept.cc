// Accepts connections: the program's accept4() and accept() come before those
// of the C library.
//
// DESCRIPTORS are kept for files, however many connections come. A connection
// that would take one of the last eighth of what files leave is closed at once:
// whoever connects tries another member, while a log that cannot open its next
// segment stops one. And gRPC 1.51 never listens again after accept4() has
// failed for want of descriptors (https://github.com/grpc/grpc/pull/33656), so
// it is not told of that.
//
// CLIENTS THAT VANISHED without a word are found out by the kernel. gRPC could
// do it, too, but stops and sets a timer again for each message that it reads.

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>

#include "coord/runtime/posix_file_system.h"

namespace quorate::server {
namespace {

// Descriptors are given lowest first.
bool IsSpare(int descriptor) {
  rlimit limit = {};
  if (getrlimit(RLIMIT_NOFILE, &limit) != 0) return false;
  const auto most = static_cast<int64_t>(limit.rlim_cur);
  const int64_t left = std::max<int64_t>(most - storage::FilesHeld(), 0);
  return descriptor >= most - left / 8;
}

// Sessions have time-outs of their own, so there is no hurry.
void FindOutIfGone(int connection) {
  constexpr int kSilentSeconds = 10;
  constexpr int kAskAgainSeconds = 5;
  // Of silence, or since something was sent. Several questions fit in: one that
  // is lost ends nothing.
  constexpr int kGoneMs = 20'000;
  const auto set = [connection](int level, int option, int value) {
    // Of what is no TCP connection, its end is always heard.
    (void)setsockopt(connection, level, option, &value, sizeof(value));
  };
  set(IPPROTO_TCP, TCP_KEEPIDLE, kSilentSeconds);
  set(IPPROTO_TCP, TCP_KEEPINTVL, kAskAgainSeconds);
  set(IPPROTO_TCP, TCP_USER_TIMEOUT, kGoneMs);
  set(SOL_SOCKET, SO_KEEPALIVE, 1);
}

}  // namespace
}  // namespace quorate::server

// gRPC's, which asks until nobody waits. After a real lack of descriptors,
// whoever waits is accepted together with the next who comes.
extern "C" int accept4(int listener, sockaddr* address, socklen_t* length,
                       int flags) {
  for (;;) {
    const auto accepted = static_cast<int>(
        syscall(SYS_accept4, listener, address, length, flags));
    if (accepted < 0 && (errno == EMFILE || errno == ENFILE)) errno = EAGAIN;
    if (accepted < 0) return accepted;
    if (!quorate::server::IsSpare(accepted)) {
      quorate::server::FindOutIfGone(accepted);
      return accepted;
    }
    close(accepted);
  }
}

// The HTTP server's, which tries again later by itself.
extern "C" int accept(int listener, sockaddr* address, socklen_t* length) {
  const auto accepted =
      static_cast<int>(syscall(SYS_accept4, listener, address, length, 0));
  if (accepted < 0 || !quorate::server::IsSpare(accepted)) return accepted;
  close(accepted);
  errno = EMFILE;
  return -1;
}
