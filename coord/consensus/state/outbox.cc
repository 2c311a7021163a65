#include "coord/consensus/state/outbox.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "coord/base/check.h"
#include "coord/consensus/guard.h"

namespace quorate::consensus {

void Outbox::Promise(const HardState& hard_state) {
  next_.hard_state = hard_state;
  has_promised_hard_state_ = true;
}

bool Outbox::HasPromise() const {
  return has_promised_hard_state_ || !next_.snapshot_chunks.empty() ||
         next_.install_snapshot.has_value();
}

void Outbox::SendDurably(Envelope envelope) {
  if (HasPromise() && On(Guard::kSyncBeforeVote)) {
    PersistQueue::HoldNewest(held_, std::move(envelope));
  } else if (!On(Guard::kSyncBeforeVote) || !persists_.Hold(envelope)) {
    next_.messages.push_back(std::move(envelope));
  }
}

void Outbox::TruncateLog(Zxid zxid) {
  persists_.LogTruncated(zxid);
  while (!next_.append.empty() && next_.append.back().zxid > zxid) {
    next_.append.pop_back();
  }
  next_.truncate_after = std::min(zxid, next_.truncate_after.value_or(zxid));
}

void Outbox::InstallSnapshot(const SnapshotMeta& meta) {
  persists_.LogReset();
  next_.install_snapshot = meta;
  next_.append.clear();
  next_.truncate_after.reset();
}

void Outbox::Emit(Event event) { next_.events.push_back(std::move(event)); }

void Outbox::Count(Rule rule, MemberId peer, const std::string& reason) {
  ++refusals_[static_cast<size_t>(rule)];
  Emit({EventKind::kRefused, peer, rule, 0, Zxid(), reason});
}

void Outbox::CountRefusedChange(Rule rule, uint64_t version) {
  ++refusals_[static_cast<size_t>(rule)];
  Emit({EventKind::kChangeRefused, MemberId(), rule, version, Zxid()});
}

void Outbox::FailReads(const std::vector<uint64_t>& tokens) {
  for (uint64_t token : tokens) next_.reads.push_back({token, false, Zxid()});
}

Output Outbox::Take(Zxid log_end, Epoch accepted_epoch, int64_t now_ms) {
  const bool has_promise = HasPromise();
  if (has_promise || next_.hard_state.has_value() ||
      next_.truncate_after.has_value() || !next_.append.empty()) {
    next_.persist_id = next_persist_id_++;
    last_write_ms_ = now_ms;
    persists_.Add({next_.persist_id, log_end, has_promise, accepted_epoch,
                   now_ms, std::exchange(held_, {})});
  }
  QUORATE_CHECK(held_.empty());
  has_promised_hard_state_ = false;
  return std::exchange(next_, Output());
}

void Outbox::Persisted(uint64_t persist_id) {
  for (Envelope& released : persists_.Complete(persist_id)) {
    next_.messages.push_back(std::move(released));
  }
}

}  // namespace quorate::consensus
