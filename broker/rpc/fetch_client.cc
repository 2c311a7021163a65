#include "broker/rpc/fetch_client.h"

#include <grpc/grpc.h>
#include <grpc/support/time.h>
#include <grpcpp/channel.h>
#include <grpcpp/client_context.h>
#include <grpcpp/support/channel_arguments.h>
#include <grpcpp/support/status.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include "absl/status/statusor.h"
#include "broker/data/outside.h"
#include "broker/data/requests.h"
#include "broker/error/error_wire.h"
#include "broker/rpc/data_codec.h"
#include "coord/runtime/grpc/peer_channel.h"
#include "proto/broker/v1/broker.grpc.pb.h"
#include "proto/broker/v1/broker.pb.h"

namespace quorate::broker {
namespace {

// A cluster has fewer leaders; addresses that images name no more go.
constexpr size_t kMaxChannels = 256;

// An outdated address leads to a broker that does not lead the partitions.
bool MayBeWrongBroker(const v1::FetchResponse& response) {
  return std::ranges::any_of(response.results(), [](const auto& result) {
    return result.has_error();
  });
}

// One call, alive until it is answered.
struct Call {
  grpc::ClientContext context;
  v1::FetchRequest request;
  v1::FetchResponse response;
  std::unique_ptr<v1::Broker::Stub> stub;
};

class GrpcFetchClient final : public FetchClient {
 public:
  GrpcFetchClient(std::string ensemble_id, const Gatekeeper& gatekeeper)
      : ensemble_id_(std::move(ensemble_id)), gatekeeper_(gatekeeper) {}

  std::function<void()> Fetch(
      const std::string& address, const FetchQuery& query, int64_t timeout_ms,
      std::function<void(absl::StatusOr<FetchReply>)> done) override {
    auto call = std::make_shared<Call>();
    const std::shared_ptr<PeerChannel> channel = ChannelTo(address);
    call->stub = v1::Broker::NewStub(channel->Get());
    call->request.mutable_header()->set_ensemble_id(ensemble_id_);
    ToProto(query, &call->request);
    call->context.set_deadline(
        gpr_time_add(gpr_now(GPR_CLOCK_MONOTONIC),
                     gpr_time_from_millis(timeout_ms, GPR_TIMESPAN)));
    call->stub->async()->Fetch(&call->context, &call->request, &call->response,
                               [call, channel, query, done = std::move(done)](
                                   const grpc::Status& status) {
                                 channel->Ended(MayBeWrongBroker(call->response)
                                                    ? grpc::Status::CANCELLED
                                                    : status);
                                 if (status.ok()) {
                                   done(FromProto(query, &call->response));
                                 } else {
                                   done(FromGrpc(status));
                                 }
                               });
    return [call = std::weak_ptr<Call>(call)] {
      if (const auto alive = call.lock()) alive->context.TryCancel();
    };
  }

 private:
  std::shared_ptr<PeerChannel> ChannelTo(const std::string& address) {
    const std::scoped_lock lock(mutex_);
    const auto found = channels_.find(address);
    if (found != channels_.end()) return found->second;
    if (channels_.size() >= kMaxChannels) channels_.erase(channels_.begin());
    return channels_[address] = std::make_shared<PeerChannel>(
               address, ChannelKind::kBetweenBrokers, gatekeeper_);
  }

  const std::string ensemble_id_;
  const Gatekeeper& gatekeeper_;
  std::mutex mutex_;
  std::map<std::string, std::shared_ptr<PeerChannel>>
      channels_;  // guarded by mutex_
};

}  // namespace

std::unique_ptr<FetchClient> MakeFetchClient(std::string ensemble_id,
                                             const Gatekeeper& gatekeeper) {
  return std::make_unique<GrpcFetchClient>(std::move(ensemble_id), gatekeeper);
}

}  // namespace quorate::broker
