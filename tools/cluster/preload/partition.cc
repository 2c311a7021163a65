// Preloaded into the members of a local cluster, so that coordd needs no switch
// for partitions and the user no root. Like a firewall that rejects packets, it
// fails connections to the ports of members on another side.
//
// Each member opens its own connections to its peers, so cutting the outgoing
// ones on both sides is enough. Clients connect inwards and are not affected.

#include <dlfcn.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <cstdint>
#include <cstdlib>

#include "tools/cluster/preload/side_table.h"

namespace quorate::tools {
namespace {

// Set before main(). Another process changes the table at any time.
const volatile uint8_t* sides = nullptr;
uint16_t own_port = 0;

[[gnu::constructor]] void MapSideTable() {
  const char* path = std::getenv(kSideTableVariable);
  const char* port = std::getenv(kOwnPortVariable);
  if (path == nullptr || port == nullptr) return;
  const int fd = open(path, O_RDONLY | O_CLOEXEC);
  if (fd < 0) return;
  void* memory = mmap(nullptr, kSideTableBytes, PROT_READ, MAP_SHARED, fd, 0);
  close(fd);
  if (memory == MAP_FAILED) return;
  own_port = static_cast<uint16_t>(std::strtoul(port, nullptr, 10));
  sides = static_cast<const uint8_t*>(memory);
}

bool IsPartitioned() { return sides != nullptr && sides[own_port] != 0; }

bool IsOnAnotherSide(const sockaddr* address) {
  if (address->sa_family != AF_INET && address->sa_family != AF_INET6) {
    return false;
  }
  // Both families have the port at the same offset.
  const uint8_t side =
      sides[ntohs(reinterpret_cast<const sockaddr_in*>(address)->sin_port)];
  return side != 0 && side != sides[own_port];
}

bool IsCut(int fd) {
  sockaddr_storage storage = {};
  socklen_t size = sizeof(storage);
  auto* peer = reinterpret_cast<sockaddr*>(&storage);
  return getpeername(fd, peer, &size) == 0 && IsOnAnotherSide(peer);
}

// Returns the function that this library replaces.
template <typename Function>
Function* Original(const char* name) {
  return reinterpret_cast<Function*>(dlsym(RTLD_NEXT, name));
}

}  // namespace
}  // namespace quorate::tools

namespace tools = quorate::tools;

extern "C" int connect(int fd, const sockaddr* addr, socklen_t len) {
  static auto* const original = tools::Original<decltype(::connect)>("connect");
  if (tools::IsPartitioned() && addr != nullptr &&
      tools::IsOnAnotherSide(addr)) {
    errno = EHOSTUNREACH;
    return -1;
  }
  return original(fd, addr, len);
}

// gRPC writes to its sockets only with this function.
extern "C" ssize_t sendmsg(int fd, const msghdr* message, int flags) {
  static auto* const original = tools::Original<decltype(::sendmsg)>("sendmsg");
  if (tools::IsPartitioned() && tools::IsCut(fd)) {
    errno = EHOSTUNREACH;
    return -1;
  }
  return original(fd, message, flags);
}
