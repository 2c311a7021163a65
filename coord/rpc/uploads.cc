#include "coord/rpc/uploads.h"

#include <linux/tcp.h>
#include <netinet/in.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <tuple>
#include <utility>

#include "coord/base/check.h"
#include "coord/replica/clients/waiting_line.h"

namespace quorate::rpc {

Uploads::Uploads(size_t max_bytes)
    : max_bytes_(static_cast<int64_t>(max_bytes)),
      epoll_(epoll_create1(EPOLL_CLOEXEC)) {
  QUORATE_CHECK(epoll_ >= 0);
}

Uploads::~Uploads() { close(epoll_); }

void Uploads::Add(int socket) {
  Connection added = {.socket = BorrowedSocket(socket)};
  const absl::MutexLock lock(&mutex_);
  Forget(socket);
  {
    const absl::MutexLock peers_lock(&peers_mutex_);
    by_peer_[added.socket.peer()] = added.meter;
  }
  by_socket_.emplace(socket, std::move(added));
  // With EPOLLOUT, an arrival is reported even if gRPC has read it meanwhile.
  epoll_event event = {EPOLLIN | EPOLLOUT | EPOLLET, {.fd = socket}};
  (void)epoll_ctl(epoll_, EPOLL_CTL_ADD, socket, &event);
}

std::shared_ptr<UploadMeter> Uploads::MeterOf(absl::string_view peer) {
  const absl::MutexLock lock(&peers_mutex_);
  const auto found = by_peer_.find(WithoutZone(peer));
  return found != by_peer_.end() ? found->second
                                 : std::make_shared<UploadMeter>();
}

std::vector<Uploads::Closed> Uploads::Enforce(int64_t now_ms) {
  const absl::MutexLock lock(&mutex_);
  CollectActive();
  for (const int socket : std::exchange(active_, {})) {
    const auto found = by_socket_.find(socket);
    if (found != by_socket_.end() && Measure(found->second, now_ms))
      active_.insert(socket);
  }
  if (held_bytes_ <= max_bytes_) return {};
  return Reclaim(now_ms);
}

void Uploads::CollectActive() {
  std::array<epoll_event, 256> events = {};
  const int batch = static_cast<int>(events.size());
  for (size_t seen = 0; seen < by_socket_.size(); seen += events.size()) {
    const int count = epoll_wait(epoll_, events.data(), batch, /*timeout=*/0);
    for (int i = 0; i < count; ++i) {
      const int socket = events[static_cast<size_t>(i)].data.fd;
      active_.insert(socket);
    }
    if (count < batch) return;
  }
}

bool Uploads::Measure(Connection& connection, int64_t now_ms) {
  // Pings and window updates belong to no message.
  constexpr int64_t kControlBytesPerSegment = 64;
  // In this order, a race can only overestimate, and only until the next time.
  const uint64_t delivered_bytes = connection.meter->delivered_bytes();
  const int socket = connection.socket.descriptor();
  int unread_bytes = 0;
  tcp_info info = {};
  socklen_t size = sizeof(info);
  const int64_t before = std::exchange(connection.held_bytes, 0);
  held_bytes_ -= before;
  if (connection.meter->is_exempt()) {
    // Otherwise the kernel would report every packet between members.
    (void)epoll_ctl(epoll_, EPOLL_CTL_DEL, socket, nullptr);
    return false;
  }
  if (ioctl(socket, FIONREAD, &unread_bytes) != 0 ||
      getsockopt(socket, IPPROTO_TCP, TCP_INFO, &info, &size) != 0 ||
      !connection.socket.IsOpen()) {
    return false;
  }
  const int64_t balance = static_cast<int64_t>(info.tcpi_bytes_received) -
                          unread_bytes - static_cast<int64_t>(delivered_bytes);
  const uint32_t new_segments = info.tcpi_data_segs_in - connection.segments;
  const int64_t growth = balance - connection.balance_bytes -
                         new_segments * kControlBytesPerSegment;
  connection.balance_bytes = balance;
  connection.segments = info.tcpi_data_segs_in;
  if (growth > 0) connection.grown_ms = now_ms;
  connection.held_bytes = std::max<int64_t>(before + growth, 0);
  held_bytes_ += connection.held_bytes;
  return unread_bytes > 0;
}

std::vector<Uploads::Closed> Uploads::Reclaim(int64_t now_ms) {
  using replica::WaitingLine;
  // The first to be closed sorts first.
  std::vector<std::tuple<bool, bool, int64_t, int>> order;
  for (auto& [socket, connection] : by_socket_) {
    if (connection.held_bytes == 0) continue;
    // Its message may have been delivered since, or its socket closed.
    Measure(connection, now_ms);
    if (connection.held_bytes == 0) continue;
    order.emplace_back(
        now_ms - connection.grown_ms < WaitingLine::kFrozenMs,
        std::cmp_less_equal(connection.held_bytes, WaitingLine::kSmallBytes),
        connection.grown_ms, socket);
  }
  std::ranges::sort(order);
  std::vector<Closed> closed;
  for (const auto& [is_moving, is_small, grown_ms, socket] : order) {
    if (held_bytes_ <= max_bytes_) break;
    const Connection& connection = by_socket_.at(socket);
    if (connection.socket.ShutDown()) {
      closed.push_back(
          {connection.socket.peer(), connection.held_bytes, now_ms - grown_ms});
    }
    Forget(socket);
  }
  return closed;
}

void Uploads::Forget(int socket) {
  const auto found = by_socket_.find(socket);
  if (found == by_socket_.end()) return;
  const Connection& connection = found->second;
  held_bytes_ -= connection.held_bytes;
  const absl::MutexLock lock(&peers_mutex_);
  // A newer connection may have come from the same address and port.
  const auto of_peer = by_peer_.find(connection.socket.peer());
  if (of_peer != by_peer_.end() && of_peer->second == connection.meter)
    by_peer_.erase(of_peer);
  by_socket_.erase(found);
}

}  // namespace quorate::rpc
