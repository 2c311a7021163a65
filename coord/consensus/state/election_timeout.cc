#include "coord/consensus/state/election_timeout.h"

#include <algorithm>
#include <cstdint>
#include <map>

#include "coord/base/ids.h"

namespace quorate::consensus {
namespace {

// These bound the time for which a hung leader is kept.
constexpr int64_t kMaxFactor = 8;
constexpr int64_t kMaxGrownMs = 10'000;

}  // namespace

ElectionTimeout::ElectionTimeout(int64_t base_ms)
    : base_ms_(base_ms),
      max_ms_(std::max(base_ms, std::min(kMaxFactor * base_ms, kMaxGrownMs))),
      ms_(base_ms) {}

bool ElectionTimeout::Heard(MemberId member, int64_t now_ms) {
  const auto suspect = suspects_.find(member);
  if (suspect == suspects_.end()) return false;
  const int64_t silent_ms = now_ms - suspect->second;
  suspects_.erase(suspect);
  // No timeout would have bridged such an outage.
  if (silent_ms >= max_ms_ || ms_ == max_ms_) return false;
  suspects_.clear();  // One stall counts once.
  ms_ = std::min(2 * ms_, max_ms_);
  calm_since_ms_ = now_ms;
  return true;
}

bool ElectionTimeout::Tick(int64_t silent_ms, int64_t now_ms) {
  std::erase_if(suspects_, [&](const auto& suspect) {
    return now_ms - suspect.second >= max_ms_;
  });
  // Half of the timeout would leave too small a margin for this silence.
  if (3 * silent_ms >= ms_) calm_since_ms_ = now_ms;
  if (ms_ == base_ms_ || now_ms - calm_since_ms_ < kShrinkAfterMs) return false;
  ms_ = std::max(ms_ / 2, base_ms_);
  calm_since_ms_ = now_ms;
  return true;
}

}  // namespace quorate::consensus
