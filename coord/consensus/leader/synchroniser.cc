#include "coord/consensus/leader/synchroniser.h"

#include <algorithm>
#include <optional>

#include "absl/strings/str_cat.h"
#include "coord/consensus/guard.h"
#include "coord/consensus/membership/rule.h"
#include "coord/consensus/state/output.h"

namespace quorate::consensus {
namespace {

// Up to its base, every history is that of the whole ensemble.
bool IsIn(const HistoryReply& history, Zxid zxid) {
  return zxid <= history.base ||
         std::any_of(history.runs.begin(), history.runs.end(),
                     [zxid](const EpochRun& run) {
                       return run.epoch == zxid.epoch() &&
                              run.first <= zxid.counter() &&
                              zxid.counter() <= run.last;
                     });
}

}  // namespace

void Synchroniser::SendRequest(const Progress& peer) {
  state_.SendTo(peer.key.id, peer.address,
                HistoryRequest{state_.epoch(), peer.ask, state_.epochs()});
}

void Synchroniser::AskHistory(Progress& peer) {
  peer.state = Progress::State::kAsking;
  peer.asked_ms = state_.now_ms();
  peer.match_when_asked = peer.match;
  ++peer.ask;
  SendRequest(peer);
}

void Synchroniser::OnRecordsLost(Progress& peer, Zxid received) {
  received = std::max(received, peer.received);
  // A late message may report a loss that has been repaired since.
  if (received < peer.sent) {
    const bool was_stuck = peer.IsLinkStuck();
    peer.losses.Add(received, state_.now_ms());
    if (peer.IsLinkStuck() && !was_stuck) {
      state_.outbox().Emit(
          {EventKind::kLinkStuck, peer.key.id, Rule::kNone, 0, received});
    }
  }
  AskHistory(peer);
}

void Synchroniser::AskHistoryAgain(Progress& peer) {
  if (state_.now_ms() - peer.asked_ms < state_.options().heartbeat_ms) return;
  peer.asked_ms = state_.now_ms();
  SendRequest(peer);
}

bool Synchroniser::OnHistoryReply(Progress& peer, const HistoryReply& reply) {
  if (peer.IsSentRecords() && reply.ask == 0) {
    OnRecordsLost(peer, reply.last_zxid);  // Proposals did not fit.
    return false;
  }
  if (peer.state != Progress::State::kAsking || reply.ask != peer.ask) {
    return false;
  }
  const std::optional<Zxid> common =
      state_.log().LastCommon(reply.base, reply.runs);
  if (state_.IsUnsafe()) {
    // A static list has no incarnations, so the present history is believed.
    const Zxid shared = common.value_or(Zxid());
    if (shared < peer.match) peer.match = peer.received = shared;
  } else if (!IsIn(reply, peer.match_when_asked) &&
             On(Guard::kRule4Incarnation)) {
    Shun(peer, common.value_or(reply.last_zxid));
    return false;
  }
  peer.link.ForgetRoundTrip();
  if (!common.has_value()) return true;
  peer.state = Progress::State::kStreaming;
  peer.snapshot = {};
  peer.sent = *common;
  peer.received = std::max(peer.match, *common);
  // The member acknowledges nothing until one message has shown it how far its
  // history matches, so that one is sent even without records.
  peer.commit_sent.reset();
  const bool truncates = reply.last_zxid != *common;
  state_.outbox().Emit(
      {truncates ? EventKind::kSyncTrunc : EventKind::kSyncDiff, peer.key.id,
       Rule::kNone, 0, *common});
  return false;
}

// The member's disk was reverted or has lost synced writes, so its
// acknowledgements mean nothing (rule 4).
void Synchroniser::Shun(Progress& peer, Zxid found) {
  peer.state = Progress::State::kShunned;
  ++peer.ask;  // An answer from the former disk may be in flight.
  peer.shunned_for = absl::StrCat(
      "member ", ToString(peer.key.id), " had acknowledged ",
      ToString(peer.match), " and now has only ", ToString(found),
      ": its disk was copied back or lost writes; remove it and join under a "
      "new id");
  state_.outbox().Count(Rule::kIncarnation, peer.key.id, peer.shunned_for);
  NotifyShunned(peer);
}

void Synchroniser::NotifyShunned(const Progress& peer) {
  state_.SendTo(
      peer.key.id, peer.address,
      Refused{{Rule::kIncarnation, peer.shunned_for, {}, {}}, peer.match});
  SendRequest(peer);
}

void Synchroniser::EndShunning(Progress& peer, const HistoryReply& reply) {
  if (peer.state == Progress::State::kShunned && reply.ask == peer.ask &&
      IsIn(reply, peer.match)) {
    peer.state = Progress::State::kAsking;
  }
}

}  // namespace quorate::consensus
