#include "tests/faults/workloads/stalled_clients.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <string>

#include "coord/runtime/host_port.h"
#include "coord/zookeeper/protocol/jute.h"
#include "coord/zookeeper/protocol/opcodes.h"

namespace quorate::faults {
namespace {

using zookeeper::JuteWriter;

constexpr size_t kStalledClients = 200;
constexpr int32_t kUploadBytes = 1'000'000;

std::string Handshake() {
  std::string body;
  JuteWriter writer(body);
  writer.Int(0);
  writer.Long(0);
  writer.Int(20'000);
  writer.Long(0);
  writer.String(std::string(16, '\0'));
  return body;
}

std::string GetData(const std::string& path) {
  std::string body;
  JuteWriter writer(body);
  writer.Int(1);
  writer.Int(static_cast<int32_t>(zookeeper::Opcode::kGetData));
  writer.String(path);
  writer.Bool(false);
  return body;
}

// Returns how much the socket has taken.
size_t SendSome(int socket, const char* bytes, size_t size) {
  if (size == 0) return 0;
  return static_cast<size_t>(
      std::max<ssize_t>(send(socket, bytes, size, MSG_NOSIGNAL), 0));
}

}  // namespace

void StalledClients::Add(const std::string& address) {
  const auto place = server::ParseHostPort(address);
  sockaddr_in to = {};
  if (!place.ok() || inet_pton(AF_INET, place->host.c_str(), &to.sin_addr) != 1)
    return;
  to.sin_family = AF_INET;
  to.sin_port = htons(static_cast<uint16_t>(place->port));
  Client& client = clients_.emplace_back();
  client.socket =
      socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  // A client that cannot connect is one more that makes no progress.
  (void)connect(client.socket, reinterpret_cast<sockaddr*>(&to), sizeof(to));
  JuteWriter writer(client.unsent);
  writer.String(Handshake());
  if (random_.Below(5) > 0) {
    writer.Int(kUploadBytes);
    client.padding_bytes = size_t{kUploadBytes} / 10 * 6;
    return;
  }
  for (int i = 0; i < 30; ++i) writer.String(GetData(path_));
  client.reads_slowly = random_.Below(2) == 0;
}

void StalledClients::TakeTurn(const std::string& address) {
  static const std::array<char, 256 << 10> zeros = {};
  Add(address);
  if (clients_.size() > kStalledClients) {
    close(clients_.front().socket);
    clients_.pop_front();
  }
  std::array<char, 4'096> taken = {};
  for (Client& client : clients_) {
    client.unsent.erase(
        0, SendSome(client.socket, client.unsent.data(), client.unsent.size()));
    if (!client.unsent.empty()) continue;
    client.padding_bytes -=
        SendSome(client.socket, zeros.data(),
                 std::min(zeros.size(), client.padding_bytes));
    if (client.reads_slowly) {
      (void)recv(client.socket, taken.data(), taken.size(), 0);
    }
  }
}

void StalledClients::CloseAll() {
  for (const Client& client : clients_) close(client.socket);
  clients_.clear();
}

}  // namespace quorate::faults
