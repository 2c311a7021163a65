#include "coord/replica/outbox.h"

#include <cstddef>
#include <memory>
#include <variant>

namespace quorate::replica {

// The capacity to begin with: half a batch.
constexpr size_t kManyDeliveries = 64;

void Outbox::SendToClient(ConnectionId id, ServerMessage&& message) {
  std::shared_ptr<const SharedAnswer> shared;
  if (const auto* reply = std::get_if<Reply>(&message)) {
    if (reply->not_taken) ++counters_.not_taken;
    counters_.refusals.Count(reply->status);
    shared = reply->shared;
  } else if (const auto* goodbye = std::get_if<Goodbye>(&message)) {
    counters_.refusals.Count(goodbye->status);
  } else if (std::holds_alternative<WatchEvent>(message)) {
    ++counters_.watch_events;
  }
  const size_t bytes = SizeOf(message);
  client_bytes_ += bytes;
  policy_.CountOutput(id, bytes, shared);
  if (output_.deliveries.empty()) output_.deliveries.reserve(kManyDeliveries);
  output_.deliveries.push_back({id, std::move(message)});
}

void Outbox::SendToPeer(MemberId to, const std::string& address,
                        PeerMessage message) {
  output_.peer_messages.push_back({core_.hard_state().ensemble, core_.key(),
                                   address_, to, address, std::move(message)});
}

}  // namespace quorate::replica
