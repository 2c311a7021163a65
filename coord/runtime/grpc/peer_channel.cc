#include "coord/runtime/grpc/peer_channel.h"

#include <cstdint>
#include <memory>
#include <mutex>
#include <utility>

#include "coord/runtime/monotonic_clock.h"

namespace quorate {
namespace {

// In between, both channels try the addresses that they know every 100 ms.
constexpr int64_t kResolveAgainMs = 1'000;

}  // namespace

std::shared_ptr<grpc::Channel> PeerChannel::Get() {
  const std::scoped_lock lock(mutex_);
  const bool is_due =
      has_failed_ && MonotonicMs() - made_ms_ >= kResolveAgainMs;
  if (is_due && credentials_ == nullptr) prefers_plaintext_ = false;
  const auto wanted = prefers_plaintext_ && !gatekeeper_.requires_tls()
                          ? nullptr
                          : gatekeeper_.credentials();
  may_fall_back_ = wanted != nullptr && !gatekeeper_.requires_tls();
  const grpc_connectivity_state successor =
      successor_ ? successor_->GetState(/*try_to_connect=*/true)
                 : GRPC_CHANNEL_SHUTDOWN;

  if (std::exchange(credentials_, wanted) != wanted || channel_ == nullptr) {
    channel_ = Make();
    successor_ = nullptr;
  } else if (successor == GRPC_CHANNEL_READY) {
    channel_ = std::exchange(successor_, nullptr);
  } else if (is_due && successor != GRPC_CHANNEL_CONNECTING) {
    successor_ = Make();
    successor_->GetState(/*try_to_connect=*/true);
  }
  has_failed_ = false;
  return channel_;
}

std::shared_ptr<grpc::Channel> PeerChannel::Make() {
  made_ms_ = MonotonicMs();
  return MakeGrpcChannel(address_, kind_, credentials_.get());
}

bool PeerChannel::Ended(const grpc::Status& status) {
  const std::scoped_lock lock(mutex_);
  if (status.ok()) {
    successor_ = plaintext_probe_ = nullptr;
    return false;
  }
  has_failed_ = true;
  if (!may_fall_back_ ||
      channel_->GetState(false) != GRPC_CHANNEL_TRANSIENT_FAILURE)
    return false;
  if (plaintext_probe_ == nullptr) {
    plaintext_probe_ = MakeGrpcChannel(address_, kind_, nullptr);
    is_reachable_ = false;
  }
  const bool was_reachable = std::exchange(
      is_reachable_, plaintext_probe_->GetState(/*try_to_connect=*/true) ==
                         GRPC_CHANNEL_READY);
  prefers_plaintext_ = was_reachable && is_reachable_;
  if (prefers_plaintext_) {
    plaintext_probe_ = nullptr;
  } else if (is_reachable_) {
    channel_ =
        Make();  // The last attempt may have come before the server's start.
  }
  return prefers_plaintext_;
}

bool PeerChannel::IsForbidden() {
  if (!gatekeeper_.requires_tls()) return false;
  const std::scoped_lock lock(mutex_);
  return channel_ != nullptr && credentials_ == nullptr;
}

}  // namespace quorate
