// Outbox: collects the next Output, and holds each promise back until the disk
// has synced what it promises (PROTOCOL.md, section 2).

#ifndef QUORATE_COORD_CONSENSUS_STATE_OUTBOX_H_
#define QUORATE_COORD_CONSENSUS_STATE_OUTBOX_H_

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "coord/base/ids.h"
#include "coord/base/zxid.h"
#include "coord/consensus/log/durable_state.h"
#include "coord/consensus/membership/rule.h"
#include "coord/consensus/state/message.h"
#include "coord/consensus/state/output.h"
#include "coord/consensus/state/persist_queue.h"

namespace quorate::consensus {

class Outbox {
 public:
  // Starts with a disk on which this log end and this epoch are durable.
  Outbox(Zxid durable, Epoch accepted_epoch)
      : persists_(durable, accepted_epoch) {}

  // The output that Take() will return.
  Output& next() { return next_; }
  const PersistQueue& persists() const { return persists_; }
  // When an output last gave the disk something to write.
  int64_t last_write_ms() const { return last_write_ms_; }
  // The refusals so far, of messages and of changes, by rule number.
  const std::array<uint64_t, kRuleCount>& refusals() const { return refusals_; }

  // Stores `hard_state`. SendDurably() waits for it from now on.
  void Promise(const HardState& hard_state);
  // Sends `envelope` once the newest promise and snapshot chunk are durable.
  void SendDurably(Envelope envelope);
  // These two keep the disk in step with the log in memory.
  void TruncateLog(Zxid zxid);
  void InstallSnapshot(const SnapshotMeta& meta);

  void Emit(Event event);
  // These two count a refusal, and emit its event.
  void Count(Rule rule, MemberId peer, const std::string& reason);
  void CountRefusedChange(Rule rule, uint64_t version);
  void FailReads(const std::vector<uint64_t>& tokens);

  // Returns the output, and begins the next one. Once it is durable, the disk
  // has the log up to `log_end`, and `accepted_epoch`.
  Output Take(Zxid log_end, Epoch accepted_epoch, int64_t now_ms);
  // Releases the messages that have waited for this output or an earlier one.
  void Persisted(uint64_t persist_id);

 private:
  bool HasPromise() const;

  Output next_;
  bool has_promised_hard_state_ = false;
  std::vector<Envelope> held_;  // These wait for the promise in `next_`.
  PersistQueue persists_;
  uint64_t next_persist_id_ = 1;
  int64_t last_write_ms_ = 0;
  std::array<uint64_t, kRuleCount> refusals_ = {};
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_STATE_OUTBOX_H_
