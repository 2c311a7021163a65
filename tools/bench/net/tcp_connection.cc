#include "tools/bench/net/tcp_connection.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <string>

#include "absl/strings/string_view.h"
#include "tools/bench/net/endpoint.h"
#include "tools/bench/net/poller.h"

namespace quorate::tools {
namespace {

constexpr size_t kReceiveBytes = 256 << 10;
// An address that drops packets must not keep the next one from being tried.
constexpr int kAddressAttemptMs = 500;

// 0 selects the system's default.
void SetUserTimeout(int fd, int ms) {
  setsockopt(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, &ms, sizeof(ms));
}

}  // namespace

void TcpConnection::Connect(const Endpoint& endpoint) {
  endpoint_ = &endpoint;
  next_address_ = 0;
  if (endpoint.tls != nullptr) tls_.emplace(*endpoint.tls);
  TryNextAddress();
}

void TcpConnection::TryNextAddress() {
  is_connected_ = false;
  is_blocked_ = true;
  while (next_address_ < endpoint_->addresses.size()) {
    const sockaddr_storage& address = endpoint_->addresses[next_address_++];
    fd_ = socket(address.ss_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC,
                 0);
    if (fd_ < 0) continue;
    const int on = 1;
    setsockopt(fd_, IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on));
    if (next_address_ < endpoint_->addresses.size())
      SetUserTimeout(fd_, kAddressAttemptMs);
    if (connect(fd_, reinterpret_cast<const sockaddr*>(&address),
                sizeof(address)) == 0 ||
        errno == EINPROGRESS) {
      return poller_.Add(fd_, EPOLLIN | EPOLLOUT, *this);
    }
    close(fd_);
    fd_ = -1;
  }
  poller_.TellError(*this);
}

void TcpConnection::Disconnect() {
  poller_.Forget(*this);
  if (fd_ >= 0) close(fd_);
  fd_ = -1;
  out_.clear();
  encrypted_.clear();
  tls_.reset();
}

void TcpConnection::Send() {
  if (is_blocked_ || fd_ < 0) return;
  if (tls_) tls_->Encrypt(out_, encrypted_);
  std::string& wire = tls_ ? encrypted_ : out_;
  while (!wire.empty()) {
    const ssize_t sent = send(fd_, wire.data(), wire.size(), MSG_NOSIGNAL);
    if (sent >= 0) {
      wire.erase(0, static_cast<size_t>(sent));
      continue;
    }
    // Another error is told by reading, too.
    if (errno != EAGAIN) return;
    is_blocked_ = true;
    return poller_.Change(fd_, EPOLLIN | EPOLLOUT, *this);
  }
}

void TcpConnection::OnEvents(uint32_t events) {
  if (!is_connected_) {
    int error = 0;
    socklen_t size = sizeof(error);
    if (fd_ < 0) return Break();
    getsockopt(fd_, SOL_SOCKET, SO_ERROR, &error, &size);
    if (error != 0) {
      close(fd_);
      fd_ = -1;
      return TryNextAddress();
    }
    is_connected_ = true;
    SetUserTimeout(fd_, 0);
  }
  if ((events & EPOLLOUT) != 0) {
    is_blocked_ = false;
    poller_.Change(fd_, EPOLLIN, *this);
    Send();
  }
  if ((events & (EPOLLIN | EPOLLERR | EPOLLHUP)) != 0) Receive();
}

void TcpConnection::Receive() {
  std::array<char, kReceiveBytes> buffer;
  const ssize_t size = recv(fd_, buffer.data(), buffer.size(), 0);
  if (size > 0 && tls_) {
    std::string plain;
    if (!tls_->Decrypt({buffer.data(), static_cast<size_t>(size)}, plain))
      return Break();
    Send();  // the handshake may have advanced
    if (!plain.empty()) OnBytes(plain);
  } else if (size > 0) {
    OnBytes(absl::string_view(buffer.data(), static_cast<size_t>(size)));
  } else if (size == 0 || errno != EAGAIN) {
    Break();
  }
}

void TcpConnection::Break() {
  Disconnect();
  OnBroken();
}

}  // namespace quorate::tools
