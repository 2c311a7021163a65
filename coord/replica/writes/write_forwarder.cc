#include "coord/replica/writes/write_forwarder.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "coord/consensus/log/log_view.h"
#include "coord/consensus/state/roles.h"
#include "coord/replica/error.h"
#include "coord/tree/error.h"

namespace quorate::replica {

// What one Forward carries at most, unless a single request is larger.
constexpr size_t kForwardBytes = 512 << 10;
constexpr size_t kForwardRequests = 1'000;

absl::Status NotLeading() {
  return Error(ErrorKind::kNoLeader, "this member is not the leader");
}

SessionAttached Moved(tree::SessionId session, uint64_t attachment) {
  SessionAttached moved;
  moved.session = session;
  moved.attachment = attachment;
  moved.status = tree::Error(tree::ErrorCode::kSessionMoved, "",
                             "the session is used by another connection");
  return moved;
}

void WriteForwarder::AddForward(PeerEnvelope envelope) {
  forwards_.push_back(std::move(envelope));
}

void WriteForwarder::DropForwards() { forwards_.clear(); }

// Acks share the stream with forwarded writes, so a backlog has to wait here.
// The window widens only on a link that has shown that it can carry more.
bool WriteForwarder::IsWindowFull() const {
  const size_t widest = core_.options().max_inflight_bytes;
  return !core_.IsLeader() &&
         writes_.bytes_under_way() >=
             std::clamp(writes_.bytes_recently_done(), widest / 4 + 1, widest);
}

bool WriteForwarder::HasWritesToSend() const {
  return writes_.HasUnsent() && !IsWindowFull();
}

void WriteForwarder::Send(bool can_send, Proposer* proposer, int64_t now_ms,
                          int64_t wall_ms, OnVerdict on_verdict) {
  ProposeForwards(proposer, wall_ms);
  if (!can_send || !HasWritesToSend()) return;
  if (proposer == nullptr) return ForwardToLeader(now_ms);
  while (PendingWrites::Write* write = writes_.NextToSend(now_ms)) {
    const WriteKey key = KeyOf(write->request);
    const Verdict verdict = proposer->Take(write->request, wall_ms);
    counters_.refusals.Count(verdict.failure);
    on_verdict(key, verdict);
  }
}

void WriteForwarder::ForwardToLeader(int64_t now_ms) {
  const auto& follower = std::get<consensus::Follower>(core_.role());
  Forward forward;
  forward.epoch = core_.epoch();
  size_t bytes = 0;
  const auto send = [&] {
    if (forward.requests.empty()) return;
    outbox_.SendToPeer(
        follower.leader, follower.leader_address,
        Forward{forward.epoch, std::exchange(forward.requests, {})});
    bytes = 0;
  };
  forward.requests.reserve(std::min(writes_.num_unsent(), kForwardRequests));
  while (HasWritesToSend()) {
    const PendingWrites::Write* write = writes_.NextToSend(now_ms);
    if (bytes + write->bytes > kForwardBytes ||
        forward.requests.size() >= kForwardRequests) {
      send();
    }
    bytes += write->bytes;
    forward.requests.push_back(write->request);
  }
  send();
}

void WriteForwarder::ProposeForwards(Proposer* proposer, int64_t wall_ms) {
  for (PeerEnvelope& envelope : std::exchange(forwards_, {})) {
    Propose(envelope, proposer, wall_ms);
  }
}

void WriteForwarder::Propose(PeerEnvelope& envelope, Proposer* proposer,
                             int64_t wall_ms) {
  auto& forward = std::get<Forward>(envelope.message);
  ForwardRefused refused;
  refused.epoch = forward.epoch;
  uint64_t moved = 0;  // the attachment that was told last
  for (ForwardedRequest& request : forward.requests) {
    const bool leads =
        proposer != nullptr && proposer->epoch() == forward.epoch;
    const Verdict verdict =
        leads ? proposer->Take(request, wall_ms)
              : Verdict{Verdict::Kind::kRefused, NotLeading()};
    counters_.refusals.Count(verdict.failure);
    if (verdict.kind == Verdict::Kind::kRefused) {
      counters_.refusals.Count(verdict.why);
      const WriteKey key = KeyOf(request);
      const auto* open = std::get_if<tree::CreateSessionRequest>(&request.body);
      refused.items.push_back({key.session, key.request_id,
                               open != nullptr ? open->password : "",
                               request.round, verdict.why});
    } else if (verdict.kind == Verdict::Kind::kMoved &&
               request.attachment != moved) {
      moved = request.attachment;
      outbox_.SendToPeer(envelope.from.id, envelope.from_address,
                         Moved(request.session, moved));
    } else if (verdict.kind == Verdict::Kind::kComing) {
      ++counters_.duplicates;
    }
  }
  if (refused.items.empty()) return;
  outbox_.SendToPeer(envelope.from.id, envelope.from_address,
                     std::move(refused));
}

}  // namespace quorate::replica
