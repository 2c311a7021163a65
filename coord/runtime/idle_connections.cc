#include "coord/runtime/idle_connections.h"

#include <cstddef>
#include <list>
#include <mutex>
#include <string>
#include <utility>

#include "absl/container/flat_hash_map.h"
#include "coord/runtime/borrowed_socket.h"

namespace quorate {
namespace {

struct ConnectionList {
  std::mutex mutex;
  // It may hold closed connections, but only one for each descriptor.
  std::list<BorrowedSocket> by_age;
  absl::flat_hash_map<int, std::list<BorrowedSocket>::iterator> by_socket;
  absl::flat_hash_map<std::string, int> uses;  // by peer
};

ConnectionList& TheConnectionList() {
  static auto* const list = new ConnectionList;
  return *list;
}

}  // namespace

void AddClosableConnection(int socket) {
  BorrowedSocket added(socket);
  if (!added.IsOpen()) return;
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
    if (list.uses.contains(oldest->peer())) {
      list.by_age.splice(list.by_age.end(), list.by_age, oldest);
      continue;
    }
    const bool was_open = oldest->ShutDown();
    list.by_socket.erase(oldest->descriptor());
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
