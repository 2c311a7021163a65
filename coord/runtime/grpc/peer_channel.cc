#include "coord/runtime/grpc/peer_channel.h"

#include <cstdint>
#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include "absl/strings/ascii.h"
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
  if (std::exchange(credentials_, wanted) != wanted)
    channel_ = last_good_ = nullptr;
  if (std::exchange(is_unresolved_, false) && last_good_ != nullptr &&
      last_good_ != channel_) {
    channel_ = last_good_;
    made_ms_ = MonotonicMs();
  } else if (channel_ == nullptr || is_due) {
    channel_ = MakeGrpcChannel(address_, kind_, wanted.get());
    made_ms_ = MonotonicMs();
  }
  may_fall_back_ = wanted != nullptr && !gatekeeper_.requires_tls();
  has_failed_ = false;
  return channel_;
}

bool PeerChannel::Ended(const grpc::Status& status) {
  const std::scoped_lock lock(mutex_);
  if (status.ok()) {
    last_good_ = channel_;
    return false;
  }
  has_failed_ = true;
  // gRPC has no codes for these two failures.
  const std::string why = absl::AsciiStrToLower(status.error_message());
  is_unresolved_ = absl::StrContains(why, "dns resolution failed");
  if (!may_fall_back_) return false;
  prefers_plaintext_ = absl::StrContains(why, "handshake");
  return prefers_plaintext_;
}

bool PeerChannel::IsForbidden() {
  if (!gatekeeper_.requires_tls()) return false;
  const std::scoped_lock lock(mutex_);
  return channel_ != nullptr && credentials_ == nullptr;
}

}  // namespace quorate
