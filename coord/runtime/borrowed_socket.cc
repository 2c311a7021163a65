#include "coord/runtime/borrowed_socket.h"

#include <fcntl.h>
#include <netdb.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cstddef>

#include "absl/strings/str_cat.h"

namespace quorate {
namespace {

// Unlike its descriptor, a socket's cookie is never used again. Returns 0 for
// what is no socket.
uint64_t CookieOf(int socket) {
  uint64_t cookie = 0;
  socklen_t size = sizeof(cookie);
  (void)getsockopt(socket, SOL_SOCKET, SO_COOKIE, &cookie, &size);
  return cookie;
}

// Returns "" if the connection has ended.
std::string PeerOfSocket(int socket) {
  sockaddr_storage address = {};
  auto* generic = reinterpret_cast<sockaddr*>(&address);
  socklen_t size = sizeof(address);
  std::array<char, NI_MAXHOST> host = {};
  std::array<char, NI_MAXSERV> port = {};
  if (getpeername(socket, generic, &size) != 0 ||
      getnameinfo(generic, size, host.data(), host.size(), port.data(),
                  port.size(), NI_NUMERICHOST | NI_NUMERICSERV) != 0) {
    return "";
  }
  return address.ss_family == AF_INET6
             ? WithoutZone(absl::StrCat("[", host.data(), "]:", port.data()))
             : absl::StrCat(host.data(), ":", port.data());
}

}  // namespace

std::string WithoutZone(absl::string_view peer) {
  const size_t begin = peer.find('%');
  const size_t end = peer.rfind(']');
  if (begin == absl::string_view::npos || end == absl::string_view::npos)
    return std::string(peer);
  return absl::StrCat(peer.substr(0, begin), peer.substr(end));
}

BorrowedSocket::BorrowedSocket(int descriptor)
    : descriptor_(descriptor),
      cookie_(CookieOf(descriptor)),
      peer_(PeerOfSocket(descriptor)) {}

bool BorrowedSocket::IsOpen() const {
  return cookie_ != 0 && CookieOf(descriptor_) == cookie_;
}

// The owner may close the descriptor, and a file take its number, at any time.
// A copy of the descriptor stays what it was when it was checked.
bool BorrowedSocket::ShutDown() const {
  const int copy = fcntl(descriptor_, F_DUPFD_CLOEXEC, 0);
  if (copy < 0) return false;
  const bool is_open = CookieOf(copy) == cookie_;
  if (is_open) (void)shutdown(copy, SHUT_RDWR);
  close(copy);
  return is_open;
}

}  // namespace quorate
