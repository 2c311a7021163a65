// TcpConnection: a connection that never blocks, and sends all that is queued
// at once.

#ifndef QUORATE_TOOLS_BENCH_NET_TCP_CONNECTION_H_
#define QUORATE_TOOLS_BENCH_NET_TCP_CONNECTION_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "absl/strings/string_view.h"
#include "tools/bench/net/endpoint.h"
#include "tools/bench/net/poller.h"

namespace quorate::tools {

class TcpConnection : Poller::Listener {
 public:
  explicit TcpConnection(Poller& poller) : poller_(poller) {}
  TcpConnection(const TcpConnection&) = delete;
  TcpConnection& operator=(const TcpConnection&) = delete;

  // Begins to connect, to the first address that answers. `endpoint` outlives
  // the connection. REQUIRES: there is none.
  void Connect(const Endpoint& endpoint);
  // Ends it at once, with all that is queued. May be called at any time.
  void Disconnect();

  // What Send() is to send: append to it.
  std::string& out() { return out_; }
  // Sends what is queued, or as much as the system takes, and the rest as soon
  // as it takes more.
  void Send();

 protected:
  ~TcpConnection() { Disconnect(); }

  // Both are called from within Poller::Poll(), and may destroy the connection.
  virtual void OnBytes(absl::string_view bytes) = 0;
  // It has ended, or could not be made.
  virtual void OnBroken() = 0;

 private:
  void TryNextAddress();
  void OnEvents(uint32_t events) override;
  void Receive();
  void Break();

  Poller& poller_;
  const Endpoint* endpoint_ = nullptr;
  size_t next_address_ = 0;
  int fd_ = -1;
  bool is_connected_ = false;
  bool is_blocked_ = false;  // until epoll says that it can be written to
  std::string out_;
  std::optional<TlsStream> tls_;
  std::string encrypted_;  // and not sent yet
};

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_BENCH_NET_TCP_CONNECTION_H_
