// Clients that stop in the middle of a message.

#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "coord/base/check.h"
#include "coord/rpc/server_options.h"
#include "coord/rpc/testing/test_client.h"
#include "coord/rpc/testing/test_member.h"
#include "gtest/gtest.h"

namespace quorate::rpc {
namespace {

// Returns a frame of HTTP/2 with a payload below 64 KiB.
std::string Http2Frame(char type, char flags, char stream,
                       const std::string& payload) {
  const std::string header = {0,
                              static_cast<char>(payload.size() >> 8),
                              static_cast<char>(payload.size()),
                              type,
                              flags,
                              0,
                              0,
                              0,
                              stream};
  return header + payload;
}

// Sends 60 kB of a message of 1 MiB, and returns the socket.
int BeginUpload(int port) {
  std::string headers;
  for (const auto& [name, value] :
       std::vector<std::pair<std::string, std::string>>{
           {":method", "POST"},
           {":scheme", "http"},
           {":path", kSessionMethod},
           {":authority", "member"},
           {"content-type", "application/grpc"},
           {"te", "trailers"}}) {
    headers += '\0';
    headers += static_cast<char>(name.size()) + name;
    headers += static_cast<char>(value.size()) + value;
  }
  std::string bytes = absl::StrCat(
      "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n", Http2Frame(/*SETTINGS*/ 4, 0, 0, ""),
      Http2Frame(/*HEADERS*/ 1, /*END_HEADERS*/ 4, 1, headers),
      Http2Frame(/*DATA*/ 0, 0, 1, {0, 0, 0x10, 0, 0}));
  for (int i = 0; i < 4; ++i)
    bytes += Http2Frame(/*DATA*/ 0, 0, 1, std::string(15'000, 'x'));
  sockaddr_in address = {};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  address.sin_port = htons(static_cast<uint16_t>(port));
  const int client = socket(AF_INET, SOCK_STREAM, 0);
  QUORATE_CHECK(connect(client, reinterpret_cast<sockaddr*>(&address),
                        sizeof(address)) == 0);
  // It fails if the member has already made room.
  (void)send(client, bytes.data(), bytes.size(), MSG_NOSIGNAL);
  return client;
}

TEST(FrozenUploadTest, IsClosedWhileAHealthyStreamGoesOn) {
  ServerOptions options;
  options.max_upload_bytes = 200'000;
  options.hello_timeout_ms = 600'000;
  TestMember member(1, options);
  member.Found({{1, member.address()}});
  member.AwaitServing();
  TestStream healthy(member.address());
  healthy.Open();
  // What has been delivered is not held, however much it was.
  for (int i = 1; i <= 20; ++i) {
    ASSERT_FALSE(healthy
                     .Do(CreateRequest(i, i, absl::StrCat("/n", i),
                                       std::string(50'000, 'x')))
                     .has_error());
  }

  std::array<pollfd, 10> frozen = {};
  for (pollfd& each : frozen)
    each = {BeginUpload(member.server().port()), POLLRDHUP, 0};
  // Three of them fit.
  for (int closed = 0; closed < 7;) {
    ASSERT_GT(poll(frozen.data(), frozen.size(), /*timeout=*/-1), 0);
    for (pollfd& each : frozen) {
      if (each.revents == 0) continue;
      close(std::exchange(each.fd, -1));
      ++closed;
    }
  }
  EXPECT_EQ(healthy.Do(GetDataRequest(21, "/n1")).data().data().size(),
            50'000u);
  for (const pollfd& each : frozen) {
    if (each.fd >= 0) close(each.fd);
  }
}

}  // namespace
}  // namespace quorate::rpc
