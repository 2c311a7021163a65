// CatchUp: tracks which of the replicas that a broker had at its start have not
// been in sync yet. Until all have, /readyz fails, so that a rolling
// replacement does not wipe the last whole copy.
//
// It does no I/O and reads no clock. Not thread-safe.

#ifndef QUORATE_BROKER_SERVER_CATCH_UP_H_
#define QUORATE_BROKER_SERVER_CATCH_UP_H_

#include <cstdint>
#include <map>
#include <optional>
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
  // The time that the controller gets to elect a leader, or to remove a
  // restarted follower from the ISR. Until then, such a partition holds the
  // broker back.
  static constexpr int64_t kSettleMs = 5'000;

  // Call it after broker `id` has applied `image`, with its own report, and
  // again as time passes.
  void Observe(BrokerId id, const ClusterImage& image,
               const BrokerReport& report, int64_t now_ms);

  bool is_done() const { return first_image_ms_ && awaited_.empty(); }

  // Returns the answer of /readyz.
  Readiness Judge(const StatusFacts& facts, int64_t now_ms) const;

 private:
  // The leader epochs in the first image, by topic id and partition.
  using Partitions = std::map<std::pair<uint64_t, int32_t>, int32_t>;

  std::optional<int64_t> first_image_ms_;
  Partitions awaited_;
  int64_t leaderless_ = 0;  // among awaited_
  int64_t electing_ = 0;    // among the leaderless ones
  int64_t election_deadline_ms_ = 0;
};

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_SERVER_CATCH_UP_H_
