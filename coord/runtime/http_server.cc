#include "coord/runtime/http_server.h"

#include <microhttpd.h>
#include <sys/socket.h>

#include <memory>
#include <string>
#include <utility>

#include "absl/memory/memory.h"
#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "coord/base/status_macros.h"

namespace quorate::server {
namespace {

constexpr unsigned kThreads = 4;
constexpr unsigned kMaxConnections = 256;
constexpr unsigned kIdleTimeoutSeconds = 5;

HttpAnswer Route(const HttpServer::Handlers& handlers, absl::string_view method,
                 const std::string& path) {
  const auto handler = handlers.find(path);
  if (handler == handlers.end() || (method != "GET" && method != "HEAD")) {
    return {MHD_HTTP_NOT_FOUND, ""};
  }
  return handler->second();
}

// Answers as soon as the headers have arrived. The library then closes the
// connection and reads no body.
MHD_Result OnRequest(void* handlers, MHD_Connection* connection,
                     const char* path, const char* method,
                     const char* /*version*/, const char* /*body*/,
                     size_t* /*body_size*/, void** /*state*/) {
  HttpAnswer answer =
      Route(*static_cast<HttpServer::Handlers*>(handlers), method, path);
  MHD_Response* response = MHD_create_response_from_buffer(
      answer.text.size(), answer.text.data(), MHD_RESPMEM_MUST_COPY);
  if (response == nullptr) return MHD_NO;
  MHD_add_response_header(response, MHD_HTTP_HEADER_CONTENT_TYPE,
                          "text/plain; version=0.0.4; charset=utf-8");
  const MHD_Result queued =
      MHD_queue_response(connection, answer.status, response);
  MHD_destroy_response(response);
  return queued;
}

}  // namespace

absl::StatusOr<std::unique_ptr<HttpServer>> HttpServer::Start(
    const HostPort& address, Handlers handlers) {
  auto server = absl::WrapUnique(new HttpServer(std::move(handlers)));
  ASSIGN_OR_RETURN(server->listener_, Listener::Open(address));
  server->daemon_ = MHD_start_daemon(
      MHD_USE_EPOLL_INTERNAL_THREAD | MHD_USE_NO_LISTEN_SOCKET | MHD_USE_ITC,
      /*port=*/0, nullptr, nullptr, &OnRequest, &server->handlers_,
      MHD_OPTION_THREAD_POOL_SIZE, kThreads, MHD_OPTION_CONNECTION_LIMIT,
      kMaxConnections, MHD_OPTION_CONNECTION_TIMEOUT, kIdleTimeoutSeconds,
      MHD_OPTION_END);
  if (server->daemon_ == nullptr) {
    return absl::UnavailableError(
        absl::StrCat("cannot serve HTTP on ", address.ToString(),
                     ": the process is out of threads or file descriptors"));
  }
  server->listener_->Start([daemon = server->daemon_](int connection) {
    sockaddr_storage peer = {};
    socklen_t length = sizeof(peer);
    auto* generic = reinterpret_cast<sockaddr*>(&peer);
    (void)getpeername(connection, generic, &length);
    // The library closes a connection that it cannot take.
    (void)MHD_add_connection(daemon, connection, generic, length);
  });
  return server;
}

HttpServer::~HttpServer() {
  listener_.reset();
  if (daemon_ != nullptr) MHD_stop_daemon(daemon_);
}

}  // namespace quorate::server
