#include "coord/replica/clients/session_keeper.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"
#include "coord/consensus/state/roles.h"
#include "coord/replica/error.h"
#include "coord/replica/peer_message.h"
#include "coord/tree/error.h"

namespace quorate::replica {
namespace {

// However long its session, a client should not wait longer for a leader.
constexpr int64_t kMaxCutOffMs = 10'000;

// Returns for how long a leader has not heard a quorum. It steps down only
// after an election timeout, which may be longer than a session.
int64_t QuorumSilenceMs(const consensus::CoreState& core) {
  const auto& leader = std::get<consensus::Leader>(core.role());
  const uint64_t heard_ms = core.configuration().QuorumNumber([&](MemberId id) {
    const auto peer = leader.peers.find(id);
    int64_t ms = id == core.key().id ? core.now_ms() : leader.since_ms;
    if (peer != leader.peers.end())
      ms = peer->second.last_heard_ms.value_or(ms);
    return static_cast<uint64_t>(ms);
  });
  return core.now_ms() - static_cast<int64_t>(heard_ms);
}

}  // namespace

// Touches are kept while there is no leader, at most one for each connection.
void SessionKeeper::SendTouches() {
  if (!member_.CanAsk()) return;
  SessionTouches touches = {connections_.TakeTouches()};
  if (touches.touches.empty()) return;
  Proposer* proposer = member_.proposer();
  if (proposer == nullptr) {
    const auto& follower = std::get<consensus::Follower>(member_.core().role());
    return outbox_.SendToPeer(follower.leader, follower.leader_address,
                              std::move(touches));
  }
  for (const auto& [session, attachment] : touches.touches) {
    if (proposer->Touch(session, attachment, member_.core().key().id)) continue;
    if (Connection* connection = connections_.FindAttachment(attachment)) {
      queues_.Close(*connection,
                    tree::Error(tree::ErrorCode::kSessionMoved, ""));
    }
  }
}

// A leader elsewhere may be counting down these sessions. A client waits for
// two thirds of its timeout after its last answer, so this member may answer it
// for one third.
void SessionKeeper::CloseIfCutOff() {
  const consensus::CoreState& core = member_.core();
  if (!core.leader().IsNone()) {
    const int64_t ago_ms =
        core.IsLeader() ? QuorumSilenceMs(core) : member_.LeaderlessMs();
    contact_ms_ = std::max(contact_ms_, member_.now_ms() - ago_ms);
  }
  const int64_t cut_off_ms = member_.now_ms() - contact_ms_;
  // A shorter silence is normal.
  if (cut_off_ms <= kSilentHeartbeats * core.HeartbeatIntervalMs()) return;
  for (const ConnectionId id : connections_.All()) {
    Connection& connection = *connections_.Find(id);
    if (connection.is_call || connection.read_only ||
        connection.state != Connection::State::kServing ||
        cut_off_ms <
            std::min<int64_t>(connection.timeout_ms / 3, kMaxCutOffMs)) {
      continue;
    }
    queues_.Close(connection, Error(ErrorKind::kNoLeader,
                                    absl::StrCat("no leader for ", cut_off_ms,
                                                 " ms; use another member")));
  }
}

void SessionKeeper::CloseReadOnly() {
  for (const ConnectionId id : connections_.All()) {
    Connection& connection = *connections_.Find(id);
    if (connection.read_only) queues_.Close(connection, absl::OkStatus());
  }
}

}  // namespace quorate::replica
