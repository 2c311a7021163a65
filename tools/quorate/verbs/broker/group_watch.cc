#include "tools/quorate/verbs/broker/group_watch.h"

#include <algorithm>

#include "broker/error/broker_error.h"

namespace quorate::tools {

bool GroupWatch::Refresh() {
  const absl::StatusOr<broker::GroupView> view = admin_.DescribeGroup(group_);
  if (view.ok()) committed_ = view->offsets;
  return view.ok() || Is(view.status(), broker::ErrorKind::kNoGroup);
}

int64_t GroupWatch::Committed(const broker::TopicPartition& partition) const {
  const auto found = committed_.find(partition);
  return found == committed_.end() ? 0 : found->second;
}

bool GroupWatch::HasReachedEnds() const {
  return std::ranges::all_of(ends_, [this](const auto& end) {
    return Committed(end.first) >= end.second;
  });
}

bool GroupWatch::IsInBacklog(const broker::Consumer& consumer) const {
  return std::ranges::any_of(consumer.Positions(), [this](const auto& next) {
    const auto end = ends_.find(next.first);
    return end != ends_.end() && next.second < end->second;
  });
}

void GroupWatch::Follow(const broker::Consumer& consumer, bool has_records) {
  if (has_records && IsInBacklog(consumer)) return;
  // A leader's first answer shows whether its log has lost records below the
  // group's offset.
  const Offsets own = consumer.HighWatermarks();
  const bool is_reading =
      consumer.Obstacle().ok() && own.size() == consumer.Assignment().size();
  if (!(is_reading || is_trusted_) || !Refresh()) return;
  is_trusted_ = true;
  if (!is_reading) return;
  activity_ += std::ranges::count_if(ends_, [&](const auto& end) {
    return !own.contains(end.first) && Committed(end.first) < end.second;
  });
}

}  // namespace quorate::tools
