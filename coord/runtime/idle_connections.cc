#include "coord/runtime/idle_connections.h"

#include <fcntl.h>
#include <netdb.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cstdint>
#include <list>
#include <mutex>
#include <string>
#include <utility>

#include "absl/container/flat_hash_map.h"
#include "absl/strings/str_cat.h"

namespace quorate {
namespace {

struct ListedConnection {
  int socket = -1;
  uint64_t cookie = 0;
  std::string peer;
};

struct ConnectionList {
  std::mutex mutex;
  // It may hold closed connections, but only one for each descriptor.
  std::list<ListedConnection> by_age;
  absl::flat_hash_map<int, std::list<ListedConnection>::iterator> by_socket;
  absl::flat_hash_map<std::string, int> uses;  // by peer
};

ConnectionList& TheConnectionList() {
  static auto* const list = new ConnectionList;
  return *list;
}

// Unlike its descriptor, a socket's cookie is never used again. Returns 0 for
// what is no socket.
uint64_t CookieOf(int socket) {
  uint64_t cookie = 0;
  socklen_t size = sizeof(cookie);
  (void)getsockopt(socket, SOL_SOCKET, SO_COOKIE, &cookie, &size);
  return cookie;
}

// Libraries spell the "%eth0" of a link-local address in different ways.
std::string WithoutZone(absl::string_view peer) {
  const size_t begin = peer.find('%');
  const size_t end = peer.rfind(']');
  if (begin == absl::string_view::npos || end == absl::string_view::npos)
    return std::string(peer);
  return absl::StrCat(peer.substr(0, begin), peer.substr(end));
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

// The owner may close the descriptor, and a file take its number, at any time.
// A copy of the descriptor stays what it was when it was checked.
bool ShutDownIfOpen(const ListedConnection& connection) {
  const int copy = fcntl(connection.socket, F_DUPFD_CLOEXEC, 0);
  if (copy < 0) return false;
  const bool is_open = CookieOf(copy) == connection.cookie;
  if (is_open) (void)shutdown(copy, SHUT_RDWR);
  close(copy);
  return is_open;
}

}  // namespace

void AddClosableConnection(int socket) {
  ListedConnection added = {socket, CookieOf(socket), PeerOfSocket(socket)};
  if (added.cookie == 0) return;
  ConnectionList& list = TheConnectionList();
  const std::scoped_lock lock(list.mutex);
  const auto [entry, is_new] = list.by_socket.try_emplace(socket);
  if (!is_new) list.by_age.erase(entry->second);
  entry->second = list.by_age.insert(list.by_age.end(), std::move(added));
}

bool ShutDownIdleConnection() {
  ConnectionList& list = TheConnectionList();
  const std::scoped_lock lock(list.mutex);
  for (size_t left = list.by_age.size(); left > 0; --left) {
    const auto oldest = list.by_age.begin();
    if (list.uses.contains(oldest->peer)) {
      list.by_age.splice(list.by_age.end(), list.by_age, oldest);
      continue;
    }
    const bool was_open = ShutDownIfOpen(*oldest);
    list.by_socket.erase(oldest->socket);
    list.by_age.erase(oldest);
    if (was_open) return true;
  }
  return false;
}

ConnectionInUse::ConnectionInUse(absl::string_view peer)
    : peer_(WithoutZone(peer)) {
  ConnectionList& list = TheConnectionList();
  const std::scoped_lock lock(list.mutex);
  ++list.uses[peer_];
}

ConnectionInUse::~ConnectionInUse() {
  ConnectionList& list = TheConnectionList();
  const std::scoped_lock lock(list.mutex);
  const auto found = list.uses.find(peer_);
  if (--found->second == 0) list.uses.erase(found);
}

}  // namespace quorate
