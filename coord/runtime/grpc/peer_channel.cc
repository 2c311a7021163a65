#include "coord/runtime/grpc/peer_channel.h"

#include <cstdint>
#include <memory>
#include <mutex>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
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
    successor_ = nullptr;
    return false;
  }
  has_failed_ = true;
  if (!may_fall_back_) return false;
  // gRPC has no code for it.
  prefers_plaintext_ = absl::StrContains(
      absl::AsciiStrToLower(status.error_message()), "handshake");
  return prefers_plaintext_;
}

bool PeerChannel::IsForbidden() {
  if (!gatekeeper_.requires_tls()) return false;
  const std::scoped_lock lock(mutex_);
  return channel_ != nullptr && credentials_ == nullptr;
}

}  // namespace quorate
