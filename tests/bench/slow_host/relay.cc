#include "tests/bench/slow_host/relay.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstdint>
#include <string>
#include <thread>

#include "coord/base/check.h"
#include "tests/bench/slow_host/delay_line.h"

namespace quorate::bench {
namespace {

constexpr int kOn = 1;
// As with TCP's default buffers.
constexpr size_t kMaxBytesInFlight = size_t{4} << 20;

sockaddr_in Loopback(int port) {
  return {AF_INET,
          htons(static_cast<uint16_t>(port)),
          {htonl(INADDR_LOOPBACK)},
          {}};
}

// The caller is connected already, so it would not try again when a new
// ZooKeeper leader does not listen yet. Returns -1 after a second.
int Connect(int port) {
  const sockaddr_in address = Loopback(port);
  for (int attempt = 0; attempt < 50; ++attempt) {
    const int fd = socket(AF_INET, SOCK_STREAM, 0);
    if (connect(fd, reinterpret_cast<const sockaddr*>(&address),
                sizeof(address)) == 0)
      return fd;
    close(fd);
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
  }
  return -1;
}

void Carry(int source, int sink, std::chrono::microseconds delay) {
  setsockopt(sink, IPPROTO_TCP, TCP_NODELAY, &kOn, sizeof(kOn));
  DelayLine<std::string> line(delay);
  std::string buffer(size_t{120} << 10, '\0');
  size_t bytes_in_flight = 0;
  for (bool is_open = true; is_open || !line.empty();) {
    if (line.Wait(is_open && bytes_in_flight < kMaxBytesInFlight ? source
                                                                 : -1)) {
      const ssize_t size = read(source, buffer.data(), buffer.size());
      is_open = size > 0;
      if (is_open) {
        line.Add(buffer.substr(0, size));
        bytes_in_flight += size;
      }
    }
    while (const auto piece = line.TakeDue()) {
      bytes_in_flight -= piece->size();
      if (send(sink, piece->data(), piece->size(), MSG_NOSIGNAL) < 0) return;
    }
  }
  shutdown(sink, SHUT_WR);
}

void Serve(int caller, int target_port, std::chrono::microseconds delay) {
  if (const int target = Connect(target_port); target >= 0) {
    std::thread back(Carry, target, caller, delay);
    Carry(caller, target, delay);
    back.join();
    close(target);
  }
  close(caller);
}

}  // namespace

void RunRelay(int public_port, int target_port,
              std::chrono::microseconds delay) {
  const sockaddr_in address = Loopback(public_port);
  const int listener = socket(AF_INET, SOCK_STREAM, 0);
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &kOn, sizeof(kOn));
  QUORATE_CHECK(bind(listener, reinterpret_cast<const sockaddr*>(&address),
                     sizeof(address)) == 0);
  QUORATE_CHECK(listen(listener, SOMAXCONN) == 0);
  while (true) {
    const int caller = accept(listener, nullptr, nullptr);
    if (caller >= 0) std::thread(Serve, caller, target_port, delay).detach();
  }
}

}  // namespace quorate::bench
