// GroupWatch: reads a group's committed offsets for a worker, which learns from
// them what the workers with other databases have finished. Not thread-safe.

#ifndef QUORATE_TOOLS_QUORATE_VERBS_BROKER_GROUP_WATCH_H_
#define QUORATE_TOOLS_QUORATE_VERBS_BROKER_GROUP_WATCH_H_

#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "broker/client/admin.h"
#include "broker/client/consumer.h"
#include "broker/client/topic_partition.h"

namespace quorate::tools {

class GroupWatch {
 public:
  using Offsets = std::map<broker::TopicPartition, int64_t>;

  // `admin` must outlive it. `ends` are those of the backlog.
  GroupWatch(broker::Admin& admin, std::string group, Offsets ends)
      : admin_(admin), group_(std::move(group)), ends_(std::move(ends)) {}

  // Returns false, and keeps the old offsets, if the controller is silent.
  bool Refresh();
  int64_t Committed(const broker::TopicPartition& partition) const;
  bool HasReachedEnds() const;

  // With --follow-group, call it after each poll. It asks the controller only
  // when that delays no job of the backlog.
  void Follow(const broker::Consumer& consumer, bool has_records);
  // Returns 0 until Follow() has seen that the offsets can be trusted.
  int64_t Followed(const broker::TopicPartition& partition) const {
    return is_trusted_ ? Committed(partition) : 0;
  }
  // Grows while other members own unfinished partitions. Their jobs may be
  // long, so that is no stall.
  int64_t activity() const { return activity_; }

 private:
  bool IsInBacklog(const broker::Consumer& consumer) const;

  broker::Admin& admin_;
  const std::string group_;
  const Offsets ends_;
  Offsets committed_;
  bool is_trusted_ = false;
  int64_t activity_ = 0;
};

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_QUORATE_VERBS_BROKER_GROUP_WATCH_H_
