#include "broker/client/channels.h"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include "broker/client/clock.h"
#include "coord/client/channel.h"
#include "coord/runtime/grpc/channel.h"
#include "grpc/grpc.h"
#include "grpc/support/time.h"
#include "grpcpp/channel.h"
#include "grpcpp/client_context.h"
#include "grpcpp/support/channel_arguments.h"

namespace quorate::broker {
namespace {

// A cluster has fewer brokers; addresses that images name no more go.
constexpr size_t kMaxChannels = 1'000;

// After that another attempt to connect begins: the first packets of this one
// may have been lost, and the system repeats them ever more rarely.
constexpr int64_t kAttemptMs = 2'000;

}  // namespace

std::shared_ptr<grpc::Channel> Channels::To(const std::string& address) {
  const auto newest = tls_ ? tls_->Refreshed() : nullptr;
  const std::lock_guard<std::mutex> lock(mutex_);
  if (std::exchange(credentials_, newest) != newest) channels_.clear();
  if (channels_.size() >= kMaxChannels && channels_.count(address) == 0) {
    channels_.erase(channels_.begin());
  }
  Made& made = channels_[address];
  if (made.channel != nullptr) {
    const grpc_connectivity_state state =
        made.channel->GetState(/*try_to_connect=*/false);
    const bool failed = state == GRPC_CHANNEL_TRANSIENT_FAILURE ||
                        (state == GRPC_CHANNEL_CONNECTING &&
                         MonotonicMs() - made.at_ms >= kAttemptMs);
    if (state != GRPC_CHANNEL_CONNECTING) made.at_ms = MonotonicMs();
    if (!failed) return made.channel;
  }
  made = {
      client::NewChannel(address, {}, newest.get(), ChannelKind::kBrokerClient),
      MonotonicMs()};
  return made.channel;
}

void Channels::Drop(const std::string& address) {
  const std::lock_guard<std::mutex> lock(mutex_);
  channels_.erase(address);
}

void SetTimeout(grpc::ClientContext& context, int64_t timeout_ms) {
  context.set_deadline(
      gpr_time_add(gpr_now(GPR_CLOCK_MONOTONIC),
                   gpr_time_from_millis(timeout_ms, GPR_TIMESPAN)));
}

}  // namespace quorate::broker
