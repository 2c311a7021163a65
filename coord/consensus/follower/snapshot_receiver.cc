#include "coord/consensus/follower/snapshot_receiver.h"

#include <cstdint>
#include <optional>

#include "coord/base/bytes.h"
#include "coord/consensus/guard.h"
#include "coord/consensus/log/durable_state.h"
#include "coord/consensus/state/log_writer.h"

namespace quorate::consensus {

void SnapshotReceiver::OnChunk(const SnapshotChunk& chunk) {
  const std::optional<uint64_t> next_offset = Take(chunk);
  if (!next_offset.has_value()) return;
  state_.SendDurably(follower_.leader, follower_.leader_address,
                     SnapshotAck{chunk.epoch, chunk.meta.zxid, *next_offset});
}

std::optional<uint64_t> SnapshotReceiver::Take(const SnapshotChunk& chunk) {
  const SnapshotMeta& meta = chunk.meta;
  // Late Proposals may have brought all that the snapshot holds, and more.
  // Installing it would drop what was acknowledged since.
  if (meta.zxid <= state_.commit() || state_.log().Contains(meta.zxid)) {
    return meta.size_bytes;
  }
  if (chunk.offset == 0 && follower_.snapshot != meta.zxid) {
    follower_.snapshot = meta.zxid;
    follower_.snapshot_offset = 0;
  }
  if (follower_.snapshot != meta.zxid) return 0;
  if (chunk.offset != follower_.snapshot_offset &&
      On(Guard::kSnapshotChunkOrder)) {
    return follower_.snapshot_offset;
  }
  if (!Store(chunk)) return std::nullopt;
  return chunk.offset + chunk.length;
}

bool SnapshotReceiver::Store(const SnapshotChunk& chunk) {
  const SnapshotMeta& meta = chunk.meta;
  if (SizeOf(chunk.data) != chunk.length ||
      chunk.length > meta.size_bytes - follower_.snapshot_offset) {
    return false;
  }
  state_.outbox().next().snapshot_chunks.push_back(chunk);
  follower_.snapshot_offset += chunk.length;
  if (follower_.snapshot_offset == meta.size_bytes) {
    follower_.snapshot = Zxid();
    follower_.matched = meta.zxid;
    LogWriter(state_).InstallSnapshot(meta);
  }
  return true;
}

}  // namespace quorate::consensus
