// CatchUp: tracks which of the replicas that a broker had at its start have not
// been in sync yet. Until all have, /readyz fails, so that a rolling
// replacement does not wipe the last whole copy.
//
// It does no I/O and reads no clock. Not thread-safe.

#ifndef QUORATE_BROKER_SERVER_CATCH_UP_H_
#define QUORATE_BROKER_SERVER_CATCH_UP_H_

#include <cstdint>
#include <set>
#include <string>
#include <utility>

#include "broker/image/broker_report.h"
#include "broker/image/cluster_image.h"
#include "broker/server/status_page.h"

namespace quorate::broker {

struct Readiness {
  bool is_ready = false;
  std::string text = {};  // one line, with its newline
};

class CatchUp {
 public:
  // A partition has no leader for a moment during each failover. It holds the
  // broker back for this long if one of its in-sync replicas is registered.
  static constexpr int64_t kElectionMs = 5'000;

  // Call it after broker `id` has applied `image`, with its own report.
  void Observe(BrokerId id, const ClusterImage& image,
               const BrokerReport& report, int64_t now_ms);

  bool is_done() const { return has_image_ && awaited_.empty(); }

  // Returns the answer of /readyz.
  Readiness Judge(const StatusFacts& facts, int64_t now_ms) const;

 private:
  // Each is a topic's id and a partition's number.
  using Partitions = std::set<std::pair<uint64_t, int32_t>>;

  bool has_image_ = false;
  Partitions awaited_;
  int64_t leaderless_ = 0;  // among awaited_
  int64_t electing_ = 0;    // among the leaderless ones
  int64_t election_deadline_ms_ = 0;
};

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_SERVER_CATCH_UP_H_
