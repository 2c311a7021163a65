#include "coord/runtime/http/server.h"

#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "coord/runtime/host_port.h"
#include "coord/runtime/tls/testing/test_authority.h"
#include "gtest/gtest.h"
#include "httplib.h"

namespace quorate::server {
namespace {

Logger logger(LogLevel::kError, LogFormat::kText);
Gatekeeper without_tls(nullptr, logger);

absl::StatusOr<std::unique_ptr<HttpServer>> StartOn(
    int port, Gatekeeper& gatekeeper = without_tls) {
  HttpServer::Handlers handlers;
  handlers["/good"] = handlers["/livez"] = handlers["/api/x"] =
      handlers["/api/znode"] =
          [](const HttpQuery&) { return HttpAnswer{200, "yes\n"}; };
  handlers["/bad"] = [](const HttpQuery&) {
    return HttpAnswer{503, "because\n"};
  };
  handlers["/echo"] = [](const HttpQuery& query) {
    return HttpAnswer{200, query.at("text")};
  };
  return HttpServer::Start(HostPort{"127.0.0.1", static_cast<uint16_t>(port)},
                           std::move(handlers), gatekeeper);
}

// Returns -1 if there is no answer.
int StatusOf(const std::string& scheme, int port, const char* path,
             const TlsFiles& files = {}) {
  httplib::Client client(scheme + "://127.0.0.1:" + std::to_string(port),
                         files.cert, files.key);
  client.set_ca_cert_path(files.ca.c_str());
  const auto answer = client.Get(path);
  return answer ? answer->status : -1;
}

TEST(HttpServerTest, OnlyProbesAreOpenOnceTlsIsRequired) {
  const TestAuthority ca;
  const TlsFiles client = ca.Issue("prometheus");
  Gatekeeper gatekeeper(TlsSource::Open(ca.Issue("member:1")).value(), logger);
  const auto server = StartOn(0, gatekeeper).value();
  const int port = server->port();
  EXPECT_EQ(StatusOf("http", port, "/good"), 200);

  gatekeeper.RequireTls(true);
  EXPECT_EQ(StatusOf("http", port, "/good"), 403);
  EXPECT_EQ(StatusOf("http", port, "/livez"), 200);
  EXPECT_EQ(StatusOf("https", port, "/good", client), 200);
  EXPECT_EQ(StatusOf("https", port, "/good", {.ca = client.ca}), 403);
  EXPECT_EQ(StatusOf("https", port, "/livez", {.ca = client.ca}), 200);
  EXPECT_EQ(
      StatusOf("https", port, "/good", ca.Issue("old", -absl::Minutes(1))),
      403);
}

TEST(HttpServerTest, TheApiOnLoopbackRefusesForeignHostNames) {
  const auto server = StartOn(0).value();
  const auto status = [&](const char* path, const char* host) {
    const auto answer = httplib::Client("127.0.0.1", server->port())
                            .Get(path, {{"Host", host}});
    return answer ? answer->status : -1;
  };
  for (const char* host : {"localhost", "127.0.0.1:8000", "[::1]:1", "[::1]"}) {
    EXPECT_EQ(status("/api/x", host), 200) << host;
  }
  EXPECT_EQ(status("/api/x", "a.example:7401"), 403);
  EXPECT_EQ(status("/api/x", "127.0.0.1.a.example"), 403);
  EXPECT_EQ(status("/good", "a.example:7401"), 200);
}

TEST(HttpServerTest, ShowsZnodesOnlyAtLocalhostOrToACertificate) {
  const TestAuthority ca;
  Gatekeeper gatekeeper(TlsSource::Open(ca.Issue("member:1")).value(), logger);
  const auto server = StartOn(0, gatekeeper).value();
  const int port = server->port();
  const auto status_from = [port](const char* source, const char* path) {
    httplib::Client client("127.0.0.1", port);
    client.set_interface(source);
    const auto answer = client.Get(path);
    return answer ? answer->status : -1;
  };
  EXPECT_EQ(status_from("127.0.0.1", "/api/znode"), 200);
  EXPECT_EQ(status_from("127.0.0.6", "/api/znode"), 403);
  EXPECT_EQ(status_from("127.0.0.6", "/api/x"), 200);
  EXPECT_EQ(StatusOf("https", port, "/api/znode", ca.Issue("client:a")), 200);
  const TlsFiles monitor = ca.Issue("monitor:a");
  EXPECT_EQ(StatusOf("https", port, "/api/znode", monitor), 403);
  EXPECT_EQ(StatusOf("https", port, "/good", monitor), 200);
}

TEST(HttpServerTest, DecodesTheQuery) {
  const auto server = StartOn(0).value();
  const auto answer =
      httplib::Client("127.0.0.1", server->port()).Get("/echo?text=%2Fa%20b");
  ASSERT_TRUE(answer);
  EXPECT_EQ(answer->body, "/a b");
}

TEST(HttpServerTest, AnswersWhatItHas) {
  const auto server = StartOn(0);
  ASSERT_TRUE(server.ok()) << server.status();
  httplib::Client client("127.0.0.1", (*server)->port());
  const auto good = client.Get("/good");
  ASSERT_TRUE(good);
  EXPECT_EQ(good->status, 200);
  EXPECT_EQ(good->body, "yes\n");
  const auto bad = client.Get("/bad");
  ASSERT_TRUE(bad);
  EXPECT_EQ(bad->status, 503);
  EXPECT_EQ(bad->body, "because\n");
  const auto none = client.Get("/none");
  ASSERT_TRUE(none);
  EXPECT_EQ(none->status, 404);
}

int Connect(int port) {
  const int connection = socket(AF_INET, SOCK_STREAM, 0);
  const sockaddr_in address = {
      AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}, {}};
  EXPECT_EQ(connect(connection, reinterpret_cast<const sockaddr*>(&address),
                    sizeof(address)),
            0);
  return connection;
}

TEST(HttpServerTest, AnswersAProbeAmongIdleConnections) {
  const auto server = StartOn(0).value();
  std::vector<int> idle(400);
  for (int& connection : idle) connection = Connect(server->port());
  EXPECT_EQ(StatusOf("http", server->port(), "/livez"), 200);
  for (const int connection : idle) close(connection);
}

TEST(HttpServerTest, APortIsForOne) {
  const auto first = StartOn(0);
  ASSERT_TRUE(first.ok()) << first.status();
  const auto second = StartOn((*first)->port());
  EXPECT_EQ(second.status().code(), absl::StatusCode::kUnavailable);
  EXPECT_NE(std::string(second.status().message())
                .find(std::to_string((*first)->port())),
            std::string::npos)
      << second.status();
}

}  // namespace
}  // namespace quorate::server
