#include "coord/runtime/grpc/peer_channel.h"

#include <cstdint>
#include <memory>
#include <mutex>

#include "absl/strings/match.h"
#include "coord/runtime/monotonic_clock.h"

namespace quorate {
namespace {

// In between, the channel itself tries the known addresses every 100 ms.
constexpr int64_t kReplaceAfterMs = 1'000;

}  // namespace

std::shared_ptr<grpc::Channel> PeerChannel::Get() {
  const std::scoped_lock lock(mutex_);
  const bool is_due =
      has_failed_ && MonotonicMs() - made_ms_ >= kReplaceAfterMs;
  if (is_due && credentials_ == nullptr) prefers_plaintext_ = false;
  const auto wanted = prefers_plaintext_ && !gatekeeper_.requires_tls()
                          ? nullptr
                          : gatekeeper_.credentials();
  if (channel_ == nullptr || is_due || wanted != credentials_) {
    channel_ = MakeGrpcChannel(address_, kind_, wanted.get());
    credentials_ = wanted;
    made_ms_ = MonotonicMs();
  }
  has_failed_ = false;
  return channel_;
}

bool PeerChannel::Failed(const grpc::Status& why) {
  const std::scoped_lock lock(mutex_);
  has_failed_ = true;
  if (credentials_ == nullptr || gatekeeper_.requires_tls()) return false;
  // gRPC has no code for it, and begins the word in either case.
  prefers_plaintext_ = absl::StrContains(why.error_message(), "andshake");
  return prefers_plaintext_;
}

bool PeerChannel::IsForbidden() {
  if (!gatekeeper_.requires_tls()) return false;
  const std::scoped_lock lock(mutex_);
  return channel_ != nullptr && credentials_ == nullptr;
}

}  // namespace quorate
