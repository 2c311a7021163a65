#include "coord/consensus/follower/read_forwarder.h"

#include <cstdint>
#include <utility>

namespace quorate::consensus {

void ReadForwarder::Flush() {
  if (follower_.new_reads.empty()) return;
  const uint64_t batch = state_.NextReadBatch();
  follower_.reads[batch] = {std::exchange(follower_.new_reads, {}),
                            state_.now_ms()};
  state_.SendTo(follower_.leader, follower_.leader_address,
                ReadRequest{state_.epoch(), batch});
}

void ReadForwarder::Tick() {
  while (!follower_.reads.empty()) {
    const auto oldest = follower_.reads.begin();
    const int64_t waited_ms = state_.now_ms() - oldest->second.sent_ms;
    if (waited_ms < 2 * state_.election_timeout_ms()) return;
    state_.outbox().FailReads(oldest->second.tokens);
    follower_.reads.erase(oldest);
  }
}

void ReadForwarder::OnReply(const Envelope& envelope, const ReadReply& reply) {
  const auto found = follower_.reads.find(reply.batch);
  if (reply.epoch != state_.epoch() || follower_.leader != envelope.from.id ||
      found == follower_.reads.end()) {
    return;
  }
  for (uint64_t token : found->second.tokens) {
    state_.outbox().next().reads.push_back({token, true, reply.zxid});
  }
  follower_.reads.erase(found);
}

}  // namespace quorate::consensus
