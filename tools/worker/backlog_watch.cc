#include "tools/worker/backlog_watch.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "absl/time/time.h"

namespace quorate::tools {

bool BacklogWatch::IsDone() {
  for (; !ends_.empty(); ends_.erase(ends_.begin())) {
    const auto& [partition, end] = *ends_.begin();
    if (read_position_(partition) < end) return false;
  }
  return true;
}

bool BacklogWatch::IsStalled(int64_t own_records, absl::Duration timeout,
                             absl::Time now) {
  if (std::exchange(own_records_, own_records) != own_records) {
    progress_at_ = now;
    remaining_records_.reset();
  } else {
    const bool is_late = now - progress_at_ > timeout;
    // A count reads every position, so only an idle member does it, and seldom.
    if (!is_late && now < next_count_at_) return false;
    const int64_t remaining = CountRemainingRecords();
    // A member that was blocked all the time has nothing to compare with yet.
    if (remaining_records_ ? remaining != *remaining_records_ : is_late)
      progress_at_ = now;
    remaining_records_ = remaining;
  }
  next_count_at_ = now + std::min(timeout / 4, absl::Seconds(1));
  return now - progress_at_ > timeout;
}

int64_t BacklogWatch::CountRemainingRecords() const {
  int64_t remaining = 0;
  for (const auto& [partition, end] : ends_)
    remaining += std::max<int64_t>(end - read_position_(partition), 0);
  return remaining;
}

}  // namespace quorate::tools
