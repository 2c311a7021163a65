// Options: how one member runs. None of these is about who belongs to the
// ensemble (rule 6), and none can switch a rule off; but for static_members,
// with which a member belongs to no safe ensemble.

#ifndef QUORATE_COORD_CONSENSUS_STATE_OPTIONS_H_
#define QUORATE_COORD_CONSENSUS_STATE_OPTIONS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "coord/base/ids.h"
#include "coord/base/zxid.h"
#include "coord/consensus/membership/limits.h"

namespace quorate::consensus {

// The order to found an ensemble, the same at every founder (rule 3).
struct Manifest {
  struct Founder {
    MemberId id;
    std::string address;
    bool operator==(const Founder&) const = default;
  };
  std::vector<Founder> founders;  // ascending by id, ids and addresses unique
  Limits limits;
  // Each founder has a copy of earlier data (Options::copy), and the ensemble
  // begins with the newest one.
  bool from_copies = false;
  // The copies hold only an empty tree. Such founders must not found together
  // with one that has real data, because its copy alone may be outdated.
  bool from_empty_tree = false;

  // Hash over every field, never 0; equal manifests hash equally everywhere.
  uint64_t Hash() const;
  // The same without require_tls, max_znode_bytes and from_copies, whose flags
  // may change after the founding.
  uint64_t FixedHash() const;
  // The same over the founders alone.
  uint64_t FoundersHash() const;
};

// "1=host:port,2=host:port".
std::string DescribeFounders(const Manifest& manifest);

// InvalidArgument: no founder or too many, ids that do not ascend, an address
// missing, too long or used twice, or bad limits.
absl::Status ValidateManifest(const Manifest& manifest);

inline constexpr int64_t kDefaultHeartbeatMs = 100;

struct Options {
  std::string address;  // where this member's peers reach it

  // For a member with an empty disk, at least one of these. A founder asks the
  // seeds whether an ensemble exists; any other member joins. Both are ignored
  // once it belongs to an ensemble, except that a restored or rescued member
  // asks them for other ensembles (successor_check.h).
  std::optional<Manifest> manifest;  // bootstrap order
  std::vector<std::string> seeds;    // addresses to ask for admission (rule 2)
  // The manifest only shows which ensemble this machine belongs to.
  bool joins_only = false;
  // The ensemble for which the machine has just taken a new id; may be none.
  EnsembleId ensemble_to_join;
  // How long an empty machine listens for ensembles before it founds or chooses
  // one, and a restored or rescued member before it first serves. It must
  // exceed the time that members take to dial a voter again.
  int64_t listen_ms = 0;
  // A founder confirms only after Core::OrderFounding() at one of the founders.
  bool await_order = false;
  // With Manifest::from_copies: how far this founder's copy reaches.
  Zxid copy;
  // A leader never promotes this member by itself.
  bool is_observer = false;

  // UNSAFE, to show the outage: if not empty, the member believes this list
  // and nothing else (static_membership.h). Ascending by id; with neither
  // manifest nor seeds.
  std::vector<Manifest::Founder> static_members;

  // Drawn at random by the program; used only if this member happens to be the
  // one that mints (rules 1 and 3).
  EnsembleId fresh_ensemble_id;

  // Times in milliseconds. election_ms is the shortest election timeout
  // (election_timeout.h), and at least three times heartbeat_ms.
  int64_t heartbeat_ms = kDefaultHeartbeatMs;
  int64_t election_ms = 500;
  // A leader whose own disk has not finished a write for this long hands over,
  // if the others are a quorum without it.
  int64_t disk_stall_ms = 2'000;

  // Flow control, in bytes. One message carries at most max_batch_bytes of
  // records (or one record); each follower has at most max_inflight_bytes
  // unacknowledged; the leader refuses proposals while more than
  // max_uncommitted_bytes wait for a quorum or its own disk, and sends no more
  // to a follower whose disk has that much to write.
  uint64_t max_batch_bytes = 256 << 10;
  uint64_t max_inflight_bytes = 4 << 20;
  uint64_t max_uncommitted_bytes = 64 << 20;
  uint64_t snapshot_chunk_bytes = 256 << 10;
  // Applied records kept in memory, so that a follower that was away for a
  // short while gets a DIFF instead of a SNAP. A leader keeps more for a
  // follower that lacks more, until that counts as dead.
  uint64_t retained_log_bytes = 8 << 20;
  // Whether the driver answers Output::log_reads. If not, a follower that lacks
  // more than the log in memory always gets a snapshot.
  bool driver_reads_log = false;

  // Counter at which a leader moves to a fresh epoch. Below 2^32 by a wide
  // margin; tests make it small.
  uint32_t last_counter = 0xF000'0000;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_STATE_OPTIONS_H_
