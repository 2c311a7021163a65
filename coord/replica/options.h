// Options of one replica, beside those of its core.

#ifndef QUORATE_COORD_REPLICA_OPTIONS_H_
#define QUORATE_COORD_REPLICA_OPTIONS_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "coord/consensus/state/options.h"
#include "coord/tree/acl.h"

namespace quorate::replica {

// The log beside a large tree is kept this much smaller than its snapshot. A
// member that starts or loads a snapshot holds that log in memory, and applying
// it takes several times as long as loading as many bytes of a snapshot.
inline constexpr uint64_t kSnapshotBytesPerLogByte = 8;

struct Options {
  consensus::Options core;

  // Bounds of session timeouts, which are negotiated, in milliseconds.
  int32_t min_session_ms = 1'000;
  int32_t max_session_ms = 600'000;

  // A snapshot is taken when so many bytes of log have been applied since the
  // last one, or more if that was large; see kSnapshotBytesPerLogByte.
  uint64_t snapshot_log_bytes = 64 << 20;
  // Bytes of a snapshot that are made at once, on the thread that drives the
  // replica; small, so that commits need not wait.
  size_t snapshot_piece_bytes = 128 << 10;
  // A snapshot from the leader is loaded beside the old state up to this size,
  // so that clients can stay. For a larger one, they and the old state go
  // first.
  uint64_t max_snapshot_beside_state_bytes = 4 << 20;

  // The largest tree that this member has memory for (tree/footprint.h), or 0
  // for any. The leader refuses growth beyond the lowest limit of the voters.
  uint64_t max_tree_bytes = 0;

  // Bounds of memory. Of one connection: requests and their bytes that are
  // unanswered; the bytes only while the member's are more than half used. Of
  // the member: bytes of all requests that wait, connections, watches, and the
  // bytes of past events that watches can be resumed from.
  uint32_t max_outstanding = 1'024;
  uint64_t max_outstanding_bytes = 8 << 20;
  uint64_t max_waiting_bytes = 256 << 20;
  size_t max_connections = 50'000;
  size_t max_watches = 4'000'000;
  size_t max_watch_bytes = 512 << 20;  // one session may use three quarters
  size_t watch_history_bytes = 8 << 20;

  // Requests wait while their client has this many bytes left to take, and
  // large answers while all clients together have `max_unsent_bytes`.
  uint64_t reply_window_bytes = 4 << 20;
  uint64_t max_unsent_bytes = 256 << 20;
  // Watch events cannot wait. A client that falls this far behind is closed.
  uint64_t max_backlog_bytes = 64 << 20;

  // A follower repeats its report, and an unanswered AttachSession, this often.
  int64_t resend_ms = 500;
  // A write without a session that has not come back after this time is
  // answered with kUnknownOutcome, a read with kNoLeader. 0 is not allowed.
  int64_t request_deadline_ms = 10'000;
  // A member that needs longer to apply what the ensemble has committed sends
  // its clients away. Above core.disk_stall_ms, so that a leader hands over
  // first.
  int64_t max_lag_ms = 3'000;
  // The same for storing it. Clients do not wait for that, but a member with a
  // dead disk must not look healthy.
  int64_t max_disk_lag_ms = 10'000;
  // Empty containers and TTL nodes that are due are looked for this often.
  int64_t sweep_ms = 1'000;

  // Where ZooKeeper's clients reach this member; empty if none is published.
  std::string zookeeper_address;
  bool hides_zookeeper_port = false;  // there is a port, but no address
  // Without a quorum, serve reads to clients that accept it (Hello).
  bool read_only_mode = false;
  // While it is the only member, /zookeeper/config stays empty.
  bool appears_standalone = false;
  // The digest identity that goes with a forwarded "super" identity; or empty.
  std::string super_digest;
  // A client with one of these identities bypasses all ACLs.
  std::vector<tree::Identity> super_users = {};
};

}  // namespace quorate::replica

#endif  // QUORATE_COORD_REPLICA_OPTIONS_H_
