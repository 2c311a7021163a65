#include "tools/cluster/port.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <cstdint>
#include <random>
#include <string>

#include "absl/status/statusor.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "tools/common/failure.h"

namespace quorate::tools {
namespace {

// Below the range of outgoing connections, above the well-known services.
constexpr int kFirstPort = 15000;
constexpr int kLastPort = 31999;
constexpr int kAttempts = 1000;

sockaddr_in LoopbackAddress(uint16_t port) {
  sockaddr_in address = {};
  address.sin_family = AF_INET;
  address.sin_port = htons(port);
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  return address;
}

// A socket that has the port, or -1 with errno.
int Bind(uint16_t port, bool reuse) {
  const int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (fd < 0) return -1;
  const int on = reuse ? 1 : 0;
  const sockaddr_in address = LoopbackAddress(port);
  if (setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on)) != 0 ||
      bind(fd, reinterpret_cast<const sockaddr*>(&address), sizeof(address)) !=
          0) {
    const int error = errno;
    close(fd);
    errno = error;
    return -1;
  }
  return fd;
}

}  // namespace

absl::StatusOr<HeldPort> HeldPort::AnyFree() {
  std::random_device random;
  std::uniform_int_distribution<int> distribution(kFirstPort, kLastPort);
  int error = 0;
  for (int i = 0; i < kAttempts; ++i) {
    HeldPort held;
    held.port_ = static_cast<uint16_t>(distribution(random));
    held.fd_ = Fd(Bind(held.port_, false));
    if (held.fd_.get() >= 0) return held;
    error = errno;
    if (error != EADDRINUSE && error != EACCES) break;
  }
  return SystemError("no free port of 127.0.0.1", error);
}

absl::StatusOr<HeldPort> HeldPort::Hold(uint16_t port) {
  HeldPort held;
  held.port_ = port;
  // Connections of a former listener that are not quite over do not count.
  held.fd_ = Fd(Bind(port, true));
  if (held.fd_.get() < 0) {
    return SystemError(absl::StrCat("port ", port, " of 127.0.0.1"), errno);
  }
  return held;
}

bool ConnectToLoopback(int fd, uint16_t port) {
  const sockaddr_in to = LoopbackAddress(port);
  return connect(fd, reinterpret_cast<const sockaddr*>(&to), sizeof(to)) == 0;
}

bool Listens(const std::string& address) {
  const size_t colon = address.rfind(':');
  uint32_t port = 0;
  if (!absl::SimpleAtoi(absl::string_view(address).substr(colon + 1), &port)) {
    return false;
  }
  const Fd fd(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  return ConnectToLoopback(fd.get(), static_cast<uint16_t>(port));
}

}  // namespace quorate::tools
