#include "coord/replica/clients/waiting_line.h"

#include <algorithm>
#include <utility>
#include <vector>

namespace quorate::replica {

WaitingLine::Place WaitingLine::PlaceOf(const Waiter& waiter) {
  return {std::min(waiter.bytes, kSmallBytes + 1), waiter.ticket};
}

void WaitingLine::Add(ConnectionId id, size_t bytes, int64_t now_ms) {
  if (empty()) moved_ms_ = now_ms;
  const auto [found, is_new] = waiters_.try_emplace(id);
  Waiter& waiter = found->second;
  if (is_new) {
    waiter.ticket = ++last_ticket_;
    waiter.since_ms = now_ms;
  } else {
    order_.erase(PlaceOf(waiter));
  }
  waiter.bytes = bytes;
  order_.emplace(PlaceOf(waiter), id);
}

void WaitingLine::Admit(ConnectionId id, int64_t now_ms) {
  const auto found = waiters_.find(id);
  if (found == waiters_.end()) return;
  // One that passes at once does nothing for those that wait.
  if (found->second.since_ms < now_ms) moved_ms_ = now_ms;
  Remove(id);
}

void WaitingLine::Remove(ConnectionId id) {
  const auto found = waiters_.find(id);
  if (found == waiters_.end()) return;
  order_.erase(PlaceOf(found->second));
  waiters_.erase(found);
}

void WaitingLine::Sort(std::vector<Holder>& holders) {
  std::ranges::sort(holders, {}, [](const Holder& holder) {
    return std::pair(-holder.stalled_ms, holder.id);
  });
}

void WaitingLine::Reclaim(std::vector<Holder> holders, uint64_t max_bytes,
                          const uint64_t& used_bytes, int64_t now_ms,
                          absl::FunctionRef<void(const Holder&)> close) const {
  uint64_t all_bytes = 0;
  uint64_t small_bytes = 0;
  for (const auto& [id, waiter] : waiters_) {
    all_bytes += waiter.bytes;
    if (waiter.bytes <= kSmallBytes && now_ms - waiter.since_ms >= kBlockedMs) {
      small_bytes += waiter.bytes;
    }
  }
  Sort(holders);
  for (const Holder& holder : holders) {
    const uint64_t wanted =
        holder.is_frozen ? all_bytes : std::min(small_bytes, max_bytes / 4);
    // Half is enough: the waiters that are served first free theirs again.
    if (wanted > 0 && used_bytes + wanted / 2 >= max_bytes) close(holder);
  }
}

}  // namespace quorate::replica
