// BacklogWatch: decides when `process --until-end` is done or has stalled.
//
// It is asked before each record, so a call usually reads one position at most.
//
// Not thread-safe.

#ifndef QUORATE_TOOLS_WORKER_BACKLOG_WATCH_H_
#define QUORATE_TOOLS_WORKER_BACKLOG_WATCH_H_

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <utility>

#include "absl/time/time.h"
#include "broker/client/topic_partition.h"

namespace quorate::tools {

class BacklogWatch {
 public:
  // Returns the group's next offset, whichever member has advanced it.
  using ReadPosition = std::function<int64_t(const broker::TopicPartition&)>;

  BacklogWatch(std::map<broker::TopicPartition, int64_t> ends,
               ReadPosition read_position)
      : ends_(std::move(ends)), read_position_(std::move(read_position)) {}

  // Returns whether the group has reached all ends.
  bool IsDone();

  // Returns whether, for longer than `timeout`, this member has handled no
  // record and the group has come no closer to the ends. `own_records` is this
  // member's total. The time counts from the first call.
  bool IsStalled(int64_t own_records, absl::Duration timeout, absl::Time now);

 private:
  int64_t CountRemainingRecords() const;

  std::map<broker::TopicPartition, int64_t> ends_;  // IsDone() erases them
  const ReadPosition read_position_;
  int64_t own_records_ = -1;
  std::optional<int64_t> remaining_records_;  // since the last own record
  absl::Time progress_at_;
  absl::Time next_count_at_;
};

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_WORKER_BACKLOG_WATCH_H_
