#include "tools/bench/peer/echo.h"

#include <fcntl.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cstddef>
#include <memory>
#include <string>

#include "absl/strings/string_view.h"
#include "coord/base/check.h"
#include "coord/base/status_macros.h"
#include "coord/runtime/listener.h"
#include "tools/zookeeper/wire/zookeeper_wire.h"

namespace quorate::tools {
namespace {

struct Connection {
  int socket = -1;
  bool has_session = false;
  std::string in = {};
  std::string out = {};
};

// One read and one write. Returns false if the connection has ended.
bool Answer(Connection& connection, size_t data_bytes) {
  std::array<char, 64 << 10> buffer;
  const ssize_t size = recv(connection.socket, buffer.data(), buffer.size(), 0);
  if (size <= 0) return false;
  connection.in.append(buffer.data(), static_cast<size_t>(size));
  connection.out.clear();
  zookeeper_wire::Writer writer(connection.out);
  absl::string_view rest = connection.in;
  while (const auto request = zookeeper_wire::NextMessage(rest)) {
    if (request->first.size() < 8) return false;  // no xid and type
    if (connection.has_session) {
      writer.BlankReply(request->first, data_bytes);
    } else {
      writer.BlankSession();
      connection.has_session = true;
    }
    rest.remove_prefix(request->second);
  }
  connection.in.erase(0, connection.in.size() - rest.size());
  return send(connection.socket, connection.out.data(), connection.out.size(),
              MSG_NOSIGNAL) >= 0;
}

}  // namespace

absl::Status ServeEcho(const server::HostPort& address, size_t data_bytes) {
  ASSIGN_OR_RETURN(const std::unique_ptr<Listener> listener,
                   Listener::Open(address));
  const int epoll = epoll_create1(EPOLL_CLOEXEC);
  QUORATE_CHECK(epoll >= 0);
  listener->Start([epoll](int socket) {
    // A blocking send() is never partial.
    QUORATE_CHECK(fcntl(socket, F_SETFL, 0) == 0);
    epoll_event event = {.events = EPOLLIN,
                         .data = {.ptr = new Connection{.socket = socket}}};
    QUORATE_CHECK(epoll_ctl(epoll, EPOLL_CTL_ADD, socket, &event) == 0);
  });
  std::array<epoll_event, 256> ready;
  while (true) {
    const int count = epoll_wait(epoll, ready.data(), ready.size(), -1);
    for (int i = 0; i < count; ++i) {
      auto* const connection = static_cast<Connection*>(ready[i].data.ptr);
      if (Answer(*connection, data_bytes)) continue;
      close(connection->socket);
      delete connection;
    }
  }
}

}  // namespace quorate::tools
