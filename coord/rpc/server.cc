#include "coord/rpc/server.h"

#include <google/protobuf/stubs/logging.h>
#include <grpc/grpc.h>
#include <grpcpp/ext/proto_server_reflection_plugin.h>
#include <grpcpp/resource_quota.h>
#include <grpcpp/security/server_credentials.h>
#include <grpcpp/server.h>
#include <grpcpp/server_builder.h>

#include <algorithm>
#include <chrono>
#include <climits>
#include <cstddef>
#include <limits>
#include <memory>
#include <utility>
#include <vector>

#include "absl/base/call_once.h"
#include "absl/base/thread_annotations.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/synchronization/mutex.h"
#include "coord/replica/error.h"
#include "coord/rpc/context.h"
#include "coord/rpc/health.h"
#include "coord/rpc/peer_transport.h"
#include "coord/rpc/service.h"
#include "coord/rpc/services.h"
#include "coord/runtime/listen_error.h"

namespace quorate::rpc {
namespace {

constexpr char kCoordService[] = "quorate.coord.v1.Coord";
// One connection's streams. A client opens one or two; a proxy could gather
// many.
constexpr int kMaxStreams = 1'000;
// gRPC serves reflection itself, with a thread for each stream as long as that
// is open. Whoever comes when these are taken is refused.
constexpr int kReflectionThreads = 8;
// How long clients have to read the last of their streams in a shutdown.
constexpr auto kShutdownGrace = std::chrono::milliseconds(300);

void AddLimits(const ServerOptions& options, grpc::ServerBuilder& builder) {
  const size_t max_int = std::numeric_limits<int>::max();
  builder.SetMaxReceiveMessageSize(
      static_cast<int>(std::min(options.max_message_bytes, max_int)));
  builder.SetMaxSendMessageSize(-1);  // bounded by what the tree holds
  builder.AddChannelArgument(GRPC_ARG_MAX_CONCURRENT_STREAMS, kMaxStreams);
  // Else an occupied port would be shared in silence.
  builder.AddChannelArgument(GRPC_ARG_ALLOW_REUSEPORT, 0);
  // The kernel finds out who vanished (coord/server/accept.cc).
  builder.AddChannelArgument(GRPC_ARG_KEEPALIVE_TIME_MS, INT_MAX);
  // Else gRPC measures each connection's bandwidth with pings of its own, two
  // for each of an idle session's. Without that, windows neither shrink (see
  // window_updates.cc) nor grow: a message above 64 KiB takes a round trip
  // more.
  builder.AddChannelArgument(GRPC_ARG_HTTP2_BDP_PROBE, 0);
  // Nobody here compresses, and gRPC would consider it for each message.
  builder.AddChannelArgument(GRPC_ARG_ENABLE_PER_MESSAGE_COMPRESSION, 0);
  // A client that asks for signs of life too often is sent away.
  builder.AddChannelArgument(GRPC_ARG_HTTP2_MAX_PINGS_WITHOUT_DATA, 0);
  builder.AddChannelArgument(GRPC_ARG_KEEPALIVE_PERMIT_WITHOUT_CALLS, 1);
  builder.AddChannelArgument(
      GRPC_ARG_HTTP2_MIN_RECV_PING_INTERVAL_WITHOUT_DATA_MS, 500);
  builder.SetSyncServerOption(grpc::ServerBuilder::NUM_CQS, 1);
  grpc::ResourceQuota quota("quorate");
  quota.Resize(size_t{1} << 30);
  quota.SetMaxThreads(kReflectionThreads);
  builder.SetResourceQuota(quota);
}

void EnablePlugins() {
  static absl::once_flag once;
  absl::call_once(once, [] {
    // Else everybody who sends bytes that are no text fills our log.
    google::protobuf::SetLogHandler(nullptr);
    grpc::reflection::InitProtoReflectionServerBuilderPlugin();
  });
}

class ServerImpl final : public Server {
 public:
  explicit ServerImpl(std::shared_ptr<Context> context)
      : context_(std::move(context)),
        health_(std::make_shared<Health>(context_, kCoordService)),
        peers_(PeerTransport::Make(context_)),
        services_({MakeCoordService(context_), MakeAdminService(context_),
                   MakePeerService(context_, peers_), health_->MakeService()}) {
  }

  ~ServerImpl() override { Shutdown(); }

  absl::Status Listen() {
    EnablePlugins();
    grpc::ServerBuilder builder;
    AddLimits(context_->options, builder);
    for (const std::shared_ptr<Service>& service : services_) {
      builder.RegisterService(service.get());
    }
    std::unique_ptr<grpc::ServerCompletionQueue> queue =
        builder.AddCompletionQueue();
    builder.AddListeningPort(context_->options.listen_address,
                             grpc::InsecureServerCredentials(), &port_);
    server_ = builder.BuildAndStart();
    const bool listens = server_ != nullptr && port_ != 0;
    if (!listens) server_.reset();
    // Also if it does not: a queue must be emptied before it goes.
    Context& context = *context_;
    context.loop.Start(std::move(queue), [&context] { context.inbox.Flush(); });
    if (!listens) return ListenError(context_->options.listen_address);
    context.loop.Add([this] {
      for (const auto& service : services_) service->Serve(context_->loop);
    });
    return absl::OkStatus();
  }

  int port() const override { return port_; }
  DeliverySink& deliveries() override { return context_->deliveries; }
  PeerSink& peers() override { return *peers_; }

  void SetServing(bool serving) override { health_->SetServing(serving); }
  void StopServing() override { health_->StopServing(); }

  ServerStats stats() const override {
    const Counts& counts = context_->counts;
    return {.frames_in = counts.frames_in,
            .frames_out = counts.frames_out,
            .sessions_open = counts.sessions_open,
            .calls = counts.calls,
            .malformed = counts.malformed,
            .peer_batches_in = counts.peer_batches_in,
            .peer_batches_out = counts.peer_batches_out,
            .peer_dropped = counts.peer_dropped};
  }

  void Shutdown() override {
    absl::MutexLock lock(&shutdown_mutex_);
    if (shut_down_) return;
    shut_down_ = true;
    // Sessions ask again elsewhere.
    context_->open_calls.Drain(context_->options.call_patience_ms);
    context_->deliveries.Close(
        replica::Error(replica::ErrorKind::kStopped,
                       "this member is shutting down; use another"));
    // Streams that are still there after the grace are cut off.
    if (server_ != nullptr) {
      server_->Shutdown(std::chrono::system_clock::now() + kShutdownGrace);
      server_->Wait();
    }
    peers_->Shutdown();
    context_->timer.Stop();
    context_->disk.Stop();
    context_->loop.Stop();
  }

 private:
  const std::shared_ptr<Context> context_;
  const std::shared_ptr<Health> health_;
  const std::shared_ptr<PeerTransport> peers_;
  const std::vector<std::shared_ptr<Service>> services_;
  int port_ = 0;
  std::unique_ptr<grpc::Server> server_;  // before the services in going
  absl::Mutex shutdown_mutex_;
  bool shut_down_ ABSL_GUARDED_BY(shutdown_mutex_) = false;
};

}  // namespace

absl::StatusOr<std::unique_ptr<Server>> Server::Start(
    const ServerOptions& options, ReplicaHost& host,
    SnapshotSource& snapshots) {
  auto context = std::make_shared<Context>(options, host, snapshots);
  auto server = std::make_unique<ServerImpl>(std::move(context));
  const absl::Status listens = server->Listen();
  if (!listens.ok()) return listens;
  return server;
}

}  // namespace quorate::rpc
