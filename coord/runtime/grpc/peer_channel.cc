#include "coord/runtime/grpc/peer_channel.h"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <mutex>
#include <utility>

#include "coord/runtime/address_book.h"
#include "coord/runtime/monotonic_clock.h"
#include "coord/runtime/resolve.h"

namespace quorate {
namespace {

// In between, both channels try the addresses that they know every 100 ms.
constexpr int64_t kResolveAgainMs = 1'000;

bool IsReady(grpc::Channel& channel) {
  return channel.GetState(/*try_to_connect=*/true) == GRPC_CHANNEL_READY;
}

}  // namespace

std::shared_ptr<grpc::Channel> PeerChannel::Get() {
  const std::scoped_lock lock(mutex_);
  Refresh();
  has_failed_ = false;
  gave_plaintext_ = falls_back_ || credentials_ == nullptr;
  may_fall_back_ = !gave_plaintext_ && !gatekeeper_.requires_tls();
  return falls_back_ ? plaintext_ : channel_;
}

void PeerChannel::Refresh() {
  const bool is_due =
      has_failed_ && MonotonicMs() - made_ms_ >= kResolveAgainMs;
  const auto wanted = gatekeeper_.credentials();
  const grpc_connectivity_state successor =
      successor_ ? successor_->GetState(/*try_to_connect=*/true)
                 : GRPC_CHANNEL_SHUTDOWN;

  ReadAddressBook();
  if (std::exchange(has_moved_, false)) {
    channel_ = plaintext_ = nullptr;
    falls_back_ = false;
  }
  if (std::exchange(credentials_, wanted) != wanted || channel_ == nullptr) {
    channel_ = Make();
    successor_ = nullptr;
  } else if (successor == GRPC_CHANNEL_READY) {
    channel_ = std::exchange(successor_, nullptr);
  } else if (is_due && successor != GRPC_CHANNEL_CONNECTING) {
    successor_ = MakeSuccessor();
    successor_->GetState(/*try_to_connect=*/true);
  }

  // A fallback that fails also ends, as its address may be outdated.
  if (falls_back_ &&
      (is_due || gatekeeper_.requires_tls() || IsReady(*channel_))) {
    falls_back_ = false;
    plaintext_ = nullptr;
  }
}

void PeerChannel::ReadAddressBook() {
  if (kind_ != ChannelKind::kBetweenMembers) return;
  AddressBook::Addresses known =
      AddressBook::Get().Known(address_, DeletedName::kKeepsAddress);
  has_moved_ |= !known.empty() && !known_addresses_.empty() &&
                !std::ranges::is_permutation(known, known_addresses_);
  known_addresses_ = std::move(known);
}

std::shared_ptr<grpc::Channel> PeerChannel::Make() {
  made_ms_ = MonotonicMs();
  return MakeResolvedChannel(address_, known_addresses_, kind_,
                             credentials_.get());
}

std::shared_ptr<grpc::Channel> PeerChannel::MakeSuccessor() {
  made_ms_ = MonotonicMs();
  if (!known_addresses_.empty()) AddressBook::Get().LookUp(address_);
  return MakeGrpcChannel(address_, kind_, credentials_.get());
}

bool PeerChannel::Ended(const grpc::Status& status) {
  const std::scoped_lock lock(mutex_);
  if (status.ok()) {
    successor_ = nullptr;
    if (!falls_back_) plaintext_ = nullptr;
    return false;
  }
  has_failed_ = true;
  if (!may_fall_back_ ||
      channel_->GetState(false) != GRPC_CHANNEL_TRANSIENT_FAILURE)
    return false;
  if (plaintext_ == nullptr) {
    plaintext_ =
        MakeResolvedChannel(address_, known_addresses_, kind_, nullptr);
    is_reachable_ = false;
  }
  const bool was_reachable = std::exchange(is_reachable_, IsReady(*plaintext_));
  falls_back_ = was_reachable && is_reachable_;
  if (falls_back_) {
    // The failures of TLS calls, also of those in flight, must not end it.
    has_failed_ = false;
    made_ms_ = MonotonicMs();
  } else if (is_reachable_) {
    channel_ =
        Make();  // The last attempt may have come before the server's start.
  }
  return falls_back_;
}

bool PeerChannel::MustLeavePlaintext() {
  if (!gatekeeper_.has_tls()) return gatekeeper_.requires_tls();
  const std::scoped_lock lock(mutex_);
  if (!gave_plaintext_) return false;
  Refresh();
  return !falls_back_;
}

bool PeerChannel::IsConnected() {
  const std::scoped_lock lock(mutex_);
  const auto& channel = falls_back_ ? plaintext_ : channel_;
  return channel != nullptr &&
         channel->GetState(/*try_to_connect=*/false) == GRPC_CHANNEL_READY;
}

bool PeerChannel::HasMoved() {
  const std::scoped_lock lock(mutex_);
  ReadAddressBook();
  return has_moved_;
}

}  // namespace quorate
