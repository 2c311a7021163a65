#include "coord/rpc/server.h"

#include <grpcpp/ext/proto_server_reflection_plugin.h>
#include <grpcpp/server_builder.h>

#include <algorithm>
#include <climits>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/synchronization/mutex.h"
#include "coord/base/status_macros.h"
#include "coord/replica/error.h"
#include "coord/rpc/context.h"
#include "coord/rpc/health.h"
#include "coord/rpc/peer/peer_transport.h"
#include "coord/rpc/service.h"
#include "coord/rpc/services.h"
#include "coord/runtime/grpc/server.h"
#include "coord/runtime/idle_connections.h"
#include "coord/runtime/monotonic_clock.h"
#include "coord/runtime/rate_limiter.h"

namespace quorate::rpc {
namespace {

constexpr char kCoordService[] = "quorate.coord.v1.Coord";
constexpr int64_t kFollowSessionsMs = 250;
constexpr int64_t kBoundUploadsMs = 25;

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
    grpc::reflection::InitProtoReflectionServerBuilderPlugin();
    // What is sent is bounded by what the tree holds.
    const GrpcServerOptions options = {
        .address = context_->options.listen_address,
        .max_receive_bytes = static_cast<int>(
            std::min<size_t>(context_->options.max_message_bytes, INT_MAX)),
        .on_connection =
            [this](int socket) {
              AddClosableConnection(socket);
              context_->uploads.Add(socket);
            },
        .max_memory_bytes =
            context_->options.max_upload_bytes + context_->options.spare_bytes,
        .gatekeeper = &context_->gate.gatekeeper()};
    std::unique_ptr<grpc::ServerCompletionQueue> queue;
    const auto add_services = [&](grpc::ServerBuilder& builder) {
      for (const auto& service : services_) {
        builder.RegisterService(service.get());
      }
      queue = builder.AddCompletionQueue();
    };
    ASSIGN_OR_RETURN(server_, GrpcServer::Start(options, add_services));
    FollowSessions();
    BoundUploads();
    Context& context = *context_;
    context.loop.Start(std::move(queue), [&context] { context.inbox.Flush(); });
    context.loop.Add([this] {
      for (const auto& service : services_)
        service->Serve(context_->loop, context_->gate);
    });
    return absl::OkStatus();
  }

  int port() const override { return server_->port(); }
  DeliverySink& deliveries() override { return context_->deliveries; }
  PeerSink& peers() override { return *peers_; }

  void SetServing(bool serving) override { health_->SetServing(serving); }
  void StopServing() override { health_->StopServing(); }

  void EndPlaintextCalls() override {
    context_->loop.Add(
        [context = context_] { context->gate.CancelPlaintextCalls(); });
  }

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
    if (server_ != nullptr) server_->Shutdown();
    peers_->Shutdown();
    context_->timer.Stop();
    context_->disk.Stop();
    context_->loop.Stop();
  }

 private:
  void FollowSessions() {
    server_->MakeRoomForStreams(context_->counts.sessions_open);
    context_->timer.After(kFollowSessionsMs, [this] { FollowSessions(); });
  }

  void BoundUploads() {
    for (const auto& closed : context_->uploads.Enforce(MonotonicMs())) {
      const auto skipped = log_limiter_.Admit(0, MonotonicUs());
      if (!skipped) continue;
      context_->logger.Log(server::LogLevel::kWarn,
                           "closed a gRPC connection to free memory",
                           {{"limit", "arriving_messages"},
                            {"client", closed.peer},
                            {"held_bytes", closed.held_bytes},
                            {"stalled_ms", closed.stalled_ms},
                            {"similar", *skipped}});
    }
    context_->timer.After(kBoundUploadsMs, [this] { BoundUploads(); });
  }

  server::RateLimiter log_limiter_{/*period_us=*/5'000'000};
  const std::shared_ptr<Context> context_;
  const std::shared_ptr<Health> health_;
  const std::shared_ptr<PeerTransport> peers_;
  const std::vector<std::shared_ptr<Service>> services_;
  std::unique_ptr<GrpcServer> server_;  // before the services in going
  absl::Mutex shutdown_mutex_;
  bool shut_down_ ABSL_GUARDED_BY(shutdown_mutex_) = false;
};

}  // namespace

absl::StatusOr<std::unique_ptr<Server>> Server::Start(
    const ServerOptions& options, ReplicaHost& host, SnapshotSource& snapshots,
    Gatekeeper& gatekeeper, server::Logger& logger) {
  auto context =
      std::make_shared<Context>(options, host, snapshots, gatekeeper, logger);
  auto server = std::make_unique<ServerImpl>(std::move(context));
  const absl::Status listens = server->Listen();
  if (!listens.ok()) return listens;
  return server;
}

}  // namespace quorate::rpc
