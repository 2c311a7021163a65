#include "coord/rpc/leader_proxy.h"

#include <memory>
#include <string>
#include <utility>

#include "coord/runtime/tls/access.h"
#include "grpc/support/time.h"
#include "grpcpp/client_context.h"
#include "grpcpp/generic/generic_stub.h"

namespace quorate::rpc {
namespace {

// Its value is the id of the ensemble.
constexpr char kForwardedKey[] = "quorate-forwarded";
// The leader answers these calls at once, without waiting for a commit.
constexpr int kTimeoutMs = 1'000;

class ForwardedCall final : public Loop::Event {
 public:
  ForwardedCall(Loop& loop, EnsembleId ensemble,
                std::shared_ptr<PeerChannel> channel, absl::string_view method,
                const grpc::ByteBuffer& request, LeaderProxy::Done done)
      : use_(loop), channel_(std::move(channel)), done_(std::move(done)) {
    context_.AddMetadata(kForwardedKey, ToString(ensemble));
    context_.set_deadline(
        gpr_time_add(gpr_now(GPR_CLOCK_MONOTONIC),
                     gpr_time_from_millis(kTimeoutMs, GPR_TIMESPAN)));
    reader_ = grpc::GenericStub(channel_->Get())
                  .PrepareUnaryCall(&context_, std::string(method), request,
                                    loop.queue());
    reader_->StartCall();
    reader_->Finish(&response_, &status_, this);
  }

  void Ended(bool) override {
    channel_->Ended(status_);
    done_(status_, response_);
    delete this;
  }

 private:
  const Loop::Use use_;
  const std::shared_ptr<PeerChannel> channel_;
  const LeaderProxy::Done done_;
  grpc::ClientContext context_;
  std::unique_ptr<grpc::GenericClientAsyncResponseReader> reader_;
  grpc::ByteBuffer response_;
  grpc::Status status_;
};

}  // namespace

bool LeaderProxy::MayForward(const ServerCall::Parts& call) const {
  return !call.context.client_metadata().contains(kForwardedKey) &&
         (!gatekeeper_.has_tls() ||
          AccessTo(call.method).Allows(Role::kMember));
}

bool LeaderProxy::IsMisdirected(const ServerCall::Parts& call,
                                const consensus::CoreState& self) {
  const auto& metadata = call.context.client_metadata();
  const auto ensemble = metadata.find(kForwardedKey);
  return ensemble != metadata.end() &&
         (!self.IsLeader() ||
          ensemble->second != ToString(self.hard_state().ensemble));
}

void LeaderProxy::Forward(EnsembleId ensemble, const std::string& leader,
                          absl::string_view method,
                          const grpc::ByteBuffer& request, Done done) {
  if (channel_ == nullptr || channel_->address() != leader) {
    channel_ = std::make_shared<PeerChannel>(
        leader, ChannelKind::kBetweenMembers, gatekeeper_);
  }
  new ForwardedCall(loop_, ensemble, channel_, method, request,
                    std::move(done));
}

}  // namespace quorate::rpc
