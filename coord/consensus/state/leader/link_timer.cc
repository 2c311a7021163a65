#include "coord/consensus/state/leader/link_timer.h"

#include <algorithm>
#include <cstdint>

namespace quorate::consensus {

void LinkTimer::ObserveRoundTrip(int64_t ms) {
  constexpr int64_t kLongestCountedMs = 250;
  round_trip_ms_ =
      std::clamp<int64_t>(ms, 0, round_trip_ms_.value_or(kLongestCountedMs));
}

int64_t LinkTimer::AllowedDelayMs() const {
  return 4 * round_trip_ms_.value_or(0);
}

void LinkTimer::Tick(Zxid last, int64_t now_ms) {
  // A record may wait for two syncs, which by default may take 200 ms each.
  constexpr int64_t kStoreMs = 400;
  if (!due_.has_value()) due_ = last;
  not_due_.push_back({last, ticked_ms_});
  ticked_ms_ = now_ms;
  while (!not_due_.empty() &&
         now_ms - not_due_.front().at_ms > kStoreMs + AllowedDelayMs()) {
    due_ = not_due_.front().last;
    not_due_.pop_front();
  }
}

}  // namespace quorate::consensus
