// GrpcConnection and GrpcCall: a gRPC client for load generators. nghttp2 does
// HTTP/2. What the calls of a connection have queued goes with one send(), and
// messages are parsed where recv() has put them.
//
//   class Echo : public GrpcCall { ... };  // says what answers mean
//   auto connection = std::make_shared<GrpcConnection>(poller, endpoint);
//   echo.Start(connection, "/test.Echo/Echo");
//   request.AppendToString(&echo.message());
//   echo.EndMessage(/*is_last=*/true);
//   connection->Flush();
//
// Everything belongs to the poller's thread; nothing blocks but Poller::Poll().
// No compression.

#ifndef QUORATE_TOOLS_BENCH_NET_GRPC_CONNECTION_H_
#define QUORATE_TOOLS_BENCH_NET_GRPC_CONNECTION_H_

#include <nghttp2/nghttp2.h>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/string_view.h"
#include "tools/bench/net/endpoint.h"
#include "tools/bench/net/poller.h"
#include "tools/bench/net/tcp_connection.h"

namespace quorate::tools {

class GrpcConnection;

// A call, or one after the other.
class GrpcCall {
 public:
  GrpcCall() = default;
  GrpcCall(const GrpcCall&) = delete;
  GrpcCall& operator=(const GrpcCall&) = delete;
  virtual ~GrpcCall() { Cancel(); }

  // `method`: "/package.Service/Method"; lives as long as the program.
  // REQUIRES: none is under way; the connection takes calls.
  void Start(std::shared_ptr<GrpcConnection> connection,
             absl::string_view method);
  // The message that is being made: append to it. REQUIRES: under way.
  std::string& message();
  // It is complete, if there is one. The connection's Flush() sends it.
  void EndMessage(bool is_last);
  // Gives the call up, if it is under way: nothing more is told of it.
  void Cancel();

  bool is_under_way() const { return connection_ != nullptr; }
  // REQUIRES: under way.
  GrpcConnection& connection() { return *connection_; }

 protected:
  // Both are called from within Poller::Poll(). `message` is valid until the
  // call is started again.
  virtual void OnMessage(absl::string_view message) = 0;
  // `code` is that of google.rpc.Code, Unavailable if the connection broke;
  // `details` is what came as grpc-status-details-bin. The call is over.
  virtual void OnEnd(int32_t code, const std::string& details) = 0;

 private:
  friend class GrpcConnection;

  void Receive(absl::string_view bytes);
  void End(int32_t code);
  // Returns the connection, which may have no other owner.
  std::shared_ptr<GrpcConnection> Leave();

  std::shared_ptr<GrpcConnection> connection_;
  size_t index_ = 0;  // among the connection's calls
  int32_t stream_id_ = 0;
  uint32_t life_ = 0;  // grows when a call is over

  std::string out_;       // messages, each behind its prefix
  size_t sent_ = 0;       // of out_
  size_t complete_ = 0;   // of out_: what stands behind is being made
  bool is_last_ = false;  // what is complete is all
  std::string in_;        // the beginning of a message
  int32_t code_ = 0;      // as the trailers have it
  std::string details_;
};

class GrpcConnection final
    : public std::enable_shared_from_this<GrpcConnection>,
      TcpConnection {
 public:
  // Begins to connect. `endpoint` outlives it.
  GrpcConnection(Poller& poller, const Endpoint& endpoint);
  ~GrpcConnection();

  // False: it is broken, or the other side wants no more.
  bool TakesCalls() const;
  // Sends what its calls have queued.
  void Flush();

 private:
  friend class GrpcCall;
  struct Callbacks;  // of nghttp2

  void OnBytes(absl::string_view bytes) override;
  void OnBroken() override;

  const std::string authority_;
  nghttp2_session* session_ = nullptr;
  std::vector<GrpcCall*> calls_;
  bool is_broken_ = false;
};

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_BENCH_NET_GRPC_CONNECTION_H_
