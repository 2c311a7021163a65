#include "tools/zookeeper/probe.h"

#include <netdb.h>
#include <openssl/err.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/memory/memory.h"
#include "absl/strings/str_cat.h"
#include "coord/zookeeper/protocol/jute.h"
#include "tools/zookeeper/wire/zookeeper_wire.h"

namespace quorate::tools::zk {
namespace {

using zookeeper::JuteReader;
using zookeeper::Opcode;

constexpr timeval kConnectTimeout = {2, 0};
constexpr int32_t kSessionTimeoutMs = 30'000;
constexpr size_t kMaxFrameBytes = size_t{64} << 20;
constexpr size_t kMaxTextBytes = size_t{64} << 10;
constexpr size_t kReplyHeaderBytes = 16;
constexpr int32_t kAnyXid = 1;  // Replies come in order.

// Returns -1 if no address of the host accepts.
int ConnectSocket(const server::HostPort& address, timeval reply_timeout) {
  addrinfo hints = {};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (getaddrinfo(address.host.c_str(), absl::StrCat(address.port).c_str(),
                  &hints, &found) != 0)
    return -1;
  int connected = -1;
  for (const addrinfo* each = found; each != nullptr && connected < 0;
       each = each->ai_next) {
    const int fd = socket(each->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (fd < 0) continue;
    setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &kConnectTimeout, sizeof(timeval));
    if (connect(fd, each->ai_addr, each->ai_addrlen) != 0) {
      close(fd);
      continue;
    }
    for (const int option : {SO_SNDTIMEO, SO_RCVTIMEO})
      setsockopt(fd, SOL_SOCKET, option, &reply_timeout, sizeof(timeval));
    connected = fd;
  }
  freeaddrinfo(found);
  return connected;
}

}  // namespace

std::unique_ptr<Probe> Probe::Connect(const ProbeTarget& target) {
  (void)std::signal(SIGPIPE, SIG_IGN);
  const int socket = ConnectSocket(target.address, {target.reply_timeout_s, 0});
  if (socket < 0) return nullptr;
  auto probe = absl::WrapUnique(new Probe(socket));
  if (target.uses_tls && !probe->StartTls(target)) return nullptr;
  return probe;
}

std::string Probe::Exchange(const ProbeTarget& target, absl::string_view text) {
  const std::unique_ptr<Probe> probe = Connect(target);
  if (probe == nullptr || !probe->Send(text)) return "";
  return probe->Receive(kMaxTextBytes);
}

std::unique_ptr<Probe> Probe::OpenSession(const ProbeTarget& target) {
  std::string hello;
  zookeeper_wire::Writer(hello).Connect(kSessionTimeoutMs);
  std::unique_ptr<Probe> probe = Connect(target);
  if (probe == nullptr || !probe->Send(hello) || !probe->ReceiveFrame())
    return nullptr;
  probe->has_session_ = true;
  // A server that demands a login says so only at the first request.
  const auto replies = probe->Read(Opcode::kExists, {"/"});
  constexpr int32_t kNoAuth = -102;
  if (!replies.ok()) return nullptr;
  const Reply& reply = replies->front();
  if (reply.error != 0 && reply.error != kNoAuth) return nullptr;
  probe->zxid_ = reply.zxid;
  return probe;
}

Probe::~Probe() {
  std::string goodbye;
  zookeeper_wire::Writer(goodbye).Close(kAnyXid);
  if (has_session_ && Send(goodbye)) ReceiveFrame();
  close(socket_);
  ERR_clear_error();
}

absl::StatusOr<std::vector<Probe::Reply>> Probe::Read(
    Opcode opcode, const std::vector<std::string>& paths) {
  std::string requests;
  for (const std::string& path : paths)
    zookeeper_wire::Writer(requests).Read(kAnyXid, opcode, path);
  const bool is_sent = Send(requests);
  std::vector<Reply> replies;
  while (replies.size() < paths.size()) {
    const std::string frame = is_sent ? ReceiveFrame().value_or("") : "";
    if (frame.size() < kReplyHeaderBytes)
      return absl::UnavailableError("the server has closed the connection");
    JuteReader in(frame);
    in.Int();
    replies.push_back({consensus::Zxid::FromValue(in.Long()), in.Int(),
                       frame.substr(kReplyHeaderBytes)});
  }
  return replies;
}

bool Probe::StartTls(const ProbeTarget& target) {
  const openssl::Owned<SSL_CTX, SSL_CTX_free> context(
      SSL_CTX_new(TLS_client_method()));
  if (!target.cert.empty()) {
    SSL_CTX_use_certificate_chain_file(context.get(), target.cert.c_str());
    SSL_CTX_use_PrivateKey_file(context.get(), target.key.c_str(),
                                SSL_FILETYPE_PEM);
  }
  tls_.reset(SSL_new(context.get()));
  return tls_ != nullptr && SSL_set_fd(tls_.get(), socket_) == 1 &&
         SSL_connect(tls_.get()) == 1;
}

bool Probe::Send(absl::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t sent = tls_ ? SSL_write(tls_.get(), bytes.data(),
                                          static_cast<int>(bytes.size()))
                              : write(socket_, bytes.data(), bytes.size());
    if (sent <= 0) return false;
    bytes.remove_prefix(static_cast<size_t>(sent));
  }
  return true;
}

std::string Probe::Receive(size_t size) {
  std::string bytes;
  std::array<char, 4096> piece = {};
  while (bytes.size() < size) {
    const size_t wanted = std::min(piece.size(), size - bytes.size());
    const ssize_t got =
        tls_ ? SSL_read(tls_.get(), piece.data(), static_cast<int>(wanted))
             : read(socket_, piece.data(), wanted);
    if (got <= 0) break;
    bytes.append(piece.data(), static_cast<size_t>(got));
  }
  return bytes;
}

std::optional<std::string> Probe::ReceiveFrame() {
  const std::string prefix = Receive(4);
  JuteReader in(prefix);
  const size_t size = static_cast<uint32_t>(in.Int());
  if (!in.ok() || size > kMaxFrameBytes) return std::nullopt;
  std::string frame = Receive(size);
  if (frame.size() < size) return std::nullopt;
  return frame;
}

}  // namespace quorate::tools::zk
