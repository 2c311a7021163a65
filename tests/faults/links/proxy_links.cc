#include "tests/faults/links/proxy_links.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <iterator>
#include <limits>
#include <list>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <thread>
#include <utility>

#include "absl/base/thread_annotations.h"
#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/synchronization/mutex.h"
#include "coord/base/check.h"
#include "coord/runtime/monotonic_clock.h"
#include "tests/faults/links/connection.h"
#include "tests/faults/links/link_timing.h"
#include "tests/faults/links/links.h"
#include "tests/faults/links/node.h"
#include "tests/faults/links/pipe.h"
#include "tools/cluster/port.h"
#include "tools/common/failure.h"

namespace quorate::faults {
namespace {

// Keys of epoll: the wake-up, then listeners by their node, then connections,
// which have two each.
constexpr uint64_t kWakeKey = 0;
constexpr uint64_t kFirstConnectionKey = 1 << 16;
static_assert(kLastNode < kFirstConnectionKey);

int TimeoutOf(int64_t next_us, int64_t now_us) {
  if (next_us == kNeverUs) return -1;
  const int64_t wait_ms = (std::max(next_us - now_us, int64_t{0}) + 999) / 1000;
  return static_cast<int>(
      std::min<int64_t>(wait_ms, std::numeric_limits<int>::max()));
}

class ProxyLinks final : public Links {
 public:
  explicit ProxyLinks(uint64_t seed)
      : seed_(seed),
        epoll_(epoll_create1(EPOLL_CLOEXEC)),
        wake_(eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC)) {
    QUORATE_CHECK(epoll_.fd >= 0 && wake_.fd >= 0);
    Watch(wake_.fd, kWakeKey);
    thread_ = std::thread([this] { Run(); });
  }
  ~ProxyLinks() override;

  absl::StatusOr<Place> AddNode(Node node) override;
  absl::Status StartIn(Node, absl::FunctionRef<absl::Status()> start) override {
    return start();
  }
  absl::Status Set(Node from, Node to, const LinkState& state) override;
  absl::Status Reset(Node one, Node other) override;
  absl::Status Misdirect(Node node, Node instead) override;
  absl::StatusOr<std::string> Readdress(Node node) override;
  absl::Status Heal() override;

 private:
  enum Service : uint8_t { kNative, kZooKeeper };
  struct Door {
    Socket listener{-1};
    Service service = kNative;
    bool is_former = false;  // closed to members
  };
  struct Ends {
    Node client;
    Node server;
    std::unique_ptr<Connection> connection;
    int64_t due_us = 0;  // before this, only an event gives it work
  };

  // Listens on one more port for `node`, and returns its number.
  absl::StatusOr<uint16_t> AddDoor(Node node, Service service);
  void Watch(int descriptor, uint64_t key);
  void Wake() { eventfd_write(wake_.fd, 1); }
  void Run();
  void OnEvent(const epoll_event& event) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  void Accept(Node named, const Door& door)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  // Returns when there is more to do.
  int64_t PumpAll(int64_t now_us) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);
  LinkTiming& LinkOf(Node from, Node to) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_);

  const uint64_t seed_;
  Socket epoll_;
  Socket wake_;
  // Held while waiting for mutex_. Otherwise a busy proxy takes mutex_ again
  // and again, and faults begin and end many seconds late.
  absl::Mutex turn_ ABSL_ACQUIRED_BEFORE(mutex_);
  absl::Mutex mutex_;
  bool stopping_ ABSL_GUARDED_BY(mutex_) = false;
  std::map<Node, std::list<Door>> doors_ ABSL_GUARDED_BY(mutex_);
  std::map<std::pair<Node, Service>, sockaddr_in> servers_
      ABSL_GUARDED_BY(mutex_);
  std::map<Node, Node> misdirected_ ABSL_GUARDED_BY(mutex_);
  std::map<std::pair<Node, Node>, LinkTiming> links_ ABSL_GUARDED_BY(mutex_);
  std::map<uint64_t, Ends> connections_ ABSL_GUARDED_BY(mutex_);
  // Keys of connections; the lowest is the oldest.
  std::set<uint64_t> unanswered_ ABSL_GUARDED_BY(mutex_);
  uint64_t next_key_ ABSL_GUARDED_BY(mutex_) = kFirstConnectionKey;
  std::thread thread_;
};

ProxyLinks::~ProxyLinks() {
  {
    const absl::MutexLock turn(&turn_);
    const absl::MutexLock lock(&mutex_);
    stopping_ = true;
  }
  Wake();
  thread_.join();
}

void ProxyLinks::Watch(int descriptor, uint64_t key) {
  epoll_event event = {};
  event.events = EPOLLIN | EPOLLET;
  event.data.u64 = key;
  QUORATE_CHECK(epoll_ctl(epoll_.fd, EPOLL_CTL_ADD, descriptor, &event) == 0);
}

absl::StatusOr<Links::Place> ProxyLinks::AddNode(Node node) {
  QUORATE_CHECK(node > kClients && node <= kLastNode);
  const absl::StatusOr<uint16_t> port = AddDoor(node, kNative);
  if (!port.ok()) return port.status();
  const absl::StatusOr<uint16_t> zookeeper = AddDoor(node, kZooKeeper);
  if (!zookeeper.ok()) return zookeeper.status();
  const std::string own = SourceAddressOf(node);
  return Place{.listen = absl::StrCat(own, ":", *port),
               .direct = absl::StrCat(own, ":", *port),
               .advertise = absl::StrCat("127.0.0.1:", *port),
               .zookeeper_listen = absl::StrCat(own, ":", *zookeeper),
               .zookeeper_advertise = absl::StrCat("127.0.0.1:", *zookeeper)};
}

absl::StatusOr<uint16_t> ProxyLinks::AddDoor(Node node, Service service) {
  absl::StatusOr<tools::HeldPort> port = tools::HeldPort::AnyFree();
  if (!port.ok()) return port.status();
  const uint16_t number = port->port();
  const absl::MutexLock turn(&turn_);
  const absl::MutexLock lock(&mutex_);
  Door& door = doors_[node].emplace_back();
  door.service = service;
  door.listener.fd = port->TakeSocket();
  if (fcntl(door.listener.fd, F_SETFL, O_NONBLOCK) != 0 ||
      listen(door.listener.fd, SOMAXCONN) != 0) {
    return tools::SystemError(absl::StrCat("listen on port ", number), errno);
  }
  // The same port at the node's own address: as long as the proxy has it, no
  // other program chooses it.
  const std::string own = SourceAddressOf(node);
  sockaddr_in server = {};
  server.sin_family = AF_INET;
  server.sin_port = htons(number);
  QUORATE_CHECK(inet_pton(AF_INET, own.c_str(), &server.sin_addr) == 1);
  servers_.try_emplace({node, service},
                       server);  // a later door leads there too
  Watch(door.listener.fd, static_cast<uint64_t>(node));
  return number;
}

LinkTiming& ProxyLinks::LinkOf(Node from, Node to) {
  const auto number = static_cast<uint64_t>(from * (kLastNode + 1) + to);
  return links_.try_emplace({from, to}, seed_ + number).first->second;
}

absl::Status ProxyLinks::Set(Node from, Node to, const LinkState& state) {
  const absl::MutexLock turn(&turn_);
  const absl::MutexLock lock(&mutex_);
  LinkOf(from, to).Set(state);
  const int64_t arrival_us = MonotonicUs() + state.latency_ms * 1000;
  for (auto& [key, ends] : connections_) {
    if (ends.client == from && ends.server == to) {
      ends.connection->ArriveBy(arrival_us, kNeverUs);
    }
    if (ends.server == from && ends.client == to) {
      ends.connection->ArriveBy(kNeverUs, arrival_us);
    }
  }
  Wake();
  return absl::OkStatus();
}

absl::Status ProxyLinks::Misdirect(Node node, Node instead) {
  const absl::MutexLock turn(&turn_);
  const absl::MutexLock lock(&mutex_);
  misdirected_[node] = instead;
  return absl::OkStatus();
}

absl::StatusOr<std::string> ProxyLinks::Readdress(Node node) {
  const absl::StatusOr<uint16_t> port = AddDoor(node, kNative);
  if (!port.ok()) return port.status();
  const absl::MutexLock turn(&turn_);
  const absl::MutexLock lock(&mutex_);
  std::list<Door>& doors = doors_.at(node);
  for (Door& door : doors) {
    door.is_former = door.service == kNative && &door != &doors.back();
  }
  return absl::StrCat("127.0.0.1:", *port);
}

absl::Status ProxyLinks::Heal() {
  const absl::MutexLock turn(&turn_);
  const absl::MutexLock lock(&mutex_);
  misdirected_.clear();
  for (auto& [nodes, link] : links_) link.Set({});
  const int64_t now_us = MonotonicUs();
  for (auto& [key, ends] : connections_) {
    ends.connection->ArriveBy(now_us, now_us);
  }
  Wake();
  return absl::OkStatus();
}

absl::Status ProxyLinks::Reset(Node one, Node other) {
  const absl::MutexLock turn(&turn_);
  const absl::MutexLock lock(&mutex_);
  const int64_t now_us = MonotonicUs();
  for (auto& [key, ends] : connections_) {
    if ((ends.client == one && ends.server == other) ||
        (ends.client == other && ends.server == one)) {
      ends.connection->BreakSoon(now_us);
    }
  }
  Wake();
  return absl::OkStatus();
}

void ProxyLinks::Run() {
  constexpr int kMaxEvents = 64;
  epoll_event events[kMaxEvents];
  int timeout_ms = -1;
  while (true) {
    const int count = epoll_wait(epoll_.fd, events, kMaxEvents, timeout_ms);
    QUORATE_CHECK(count >= 0 || errno == EINTR);
    turn_.Lock();
    const absl::MutexLock lock(&mutex_);
    turn_.Unlock();
    if (stopping_) return;
    for (int i = 0; i < count; ++i) OnEvent(events[i]);
    const int64_t now_us = MonotonicUs();
    timeout_ms = TimeoutOf(PumpAll(now_us), now_us);
  }
}

void ProxyLinks::OnEvent(const epoll_event& event) {
  const uint64_t key = event.data.u64;
  if (key == kWakeKey) {
    eventfd_t count = 0;
    eventfd_read(wake_.fd, &count);
    for (auto& [unused, ends] : connections_) ends.due_us = 0;
  } else if (key < kFirstConnectionKey) {
    const auto server = static_cast<Node>(key);
    for (const Door& door : doors_.at(server)) Accept(server, door);
  } else if (const auto found = connections_.find(key & ~uint64_t{1});
             found != connections_.end()) {
    found->second.connection->OnEvents(key, event.events);
    found->second.due_us = 0;
  }
}

void ProxyLinks::Accept(Node named, const Door& door) {
  const Node server = misdirected_.try_emplace(named, named).first->second;
  while (true) {
    sockaddr_in source = {};
    socklen_t size = sizeof(source);
    const int fd =
        accept4(door.listener.fd, reinterpret_cast<sockaddr*>(&source), &size,
                SOCK_NONBLOCK | SOCK_CLOEXEC);
    if (fd < 0 && (errno == EINTR || errno == ECONNABORTED)) continue;
    // Without a free descriptor, it waits until the next connection arrives.
    if (fd < 0) return;
    const Node client = NodeOfSource(ntohl(source.sin_addr.s_addr));
    const bool is_member = client != kClients && !IsBroker(client);
    if (server == kClients || (door.is_former && is_member)) {
      close(fd);
      continue;
    }
    const uint64_t key = next_key_;
    next_key_ += 2;
    connections_[key] = {
        client, server,
        std::make_unique<Connection>(fd, servers_.at({server, door.service}),
                                     LinkOf(client, server),
                                     LinkOf(server, client), epoll_.fd, key)};
    unanswered_.insert(key);
    if (unanswered_.size() > kMaxUnansweredConnections) {
      const uint64_t oldest = unanswered_.extract(unanswered_.begin()).value();
      connections_.at(oldest).connection->Reset();
    }
  }
}

int64_t ProxyLinks::PumpAll(int64_t now_us) {
  int64_t next_us = kNeverUs;
  for (auto at = connections_.begin(); at != connections_.end();) {
    Ends& ends = at->second;
    if (ends.due_us <= now_us) {
      ends.due_us = ends.connection->Pump(now_us);
      if (ends.connection->is_answered() || ends.connection->is_over()) {
        unanswered_.erase(at->first);
      }
    }
    next_us = std::min(next_us, ends.due_us);
    at = ends.connection->is_over() ? connections_.erase(at) : std::next(at);
  }
  return next_us;
}

}  // namespace

std::unique_ptr<Links> MakeProxyLinks(uint64_t seed) {
  return std::make_unique<ProxyLinks>(seed);
}

}  // namespace quorate::faults
