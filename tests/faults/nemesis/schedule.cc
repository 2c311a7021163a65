#include "tests/faults/nemesis/schedule.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "coord/base/seeded_random.h"

namespace quorate::faults {
namespace {

constexpr int64_t kMinPauseMs = 500;
constexpr int64_t kMaxPauseMs = 5'000;
constexpr int64_t kMaxNamedPauseMs = 1'500;
// So often, of a million, a fault begins while the one before it lasts.
constexpr uint64_t kOverlaps = 400'000;

// Deals the kinds in random order, all of them before any comes again.
class Deck {
 public:
  Deck(const std::vector<FaultKind>& kinds, SeededRandom& random)
      : kinds_(kinds), random_(random) {}

  const FaultKind& Deal() {
    if (left_.empty()) {
      for (const FaultKind& kind : kinds_) left_.push_back(&kind);
      for (size_t i = left_.size(); i > 1; --i) {
        std::swap(left_[i - 1], left_[random_.Below(i)]);
      }
    }
    const FaultKind* kind = left_.back();
    left_.pop_back();
    return *kind;
  }

 private:
  const std::vector<FaultKind>& kinds_;
  SeededRandom& random_;
  std::vector<const FaultKind*> left_;
};

}  // namespace

std::vector<ScheduledFault> MakeSchedule(const std::vector<FaultKind>& kinds,
                                         uint64_t seed, int64_t quiet_ms,
                                         int64_t length_ms, bool are_named) {
  std::vector<ScheduledFault> schedule;
  if (kinds.empty()) return schedule;
  SeededRandom random(seed);
  Deck deck(kinds, random);
  // Of the fault before: nothing but the next one may overlap with it.
  int64_t begin_ms = quiet_ms;
  int64_t end_ms = quiet_ms;
  Lane lane = Lane::kLinks;
  bool alone = false;
  while (true) {
    const bool is_named = are_named && schedule.size() < kinds.size();
    const FaultKind& kind = is_named ? kinds[schedule.size()] : deck.Deal();
    const bool overlaps =
        alone && kind.lane != lane && random.Chance(kOverlaps);
    const int64_t next_ms =
        overlaps
            ? random.Between(begin_ms, end_ms)
            : end_ms + random.Between(kMinPauseMs, is_named ? kMaxNamedPauseMs
                                                            : kMaxPauseMs);
    if (next_ms >= length_ms && !is_named) return schedule;
    int64_t until_ms = next_ms + random.Between(kind.min_ms, kind.max_ms);
    if (!is_named) until_ms = std::min(until_ms, length_ms);
    schedule.push_back({kind.name, next_ms, until_ms, random.Next(), is_named});
    begin_ms = next_ms;
    end_ms = std::max(end_ms, until_ms);
    lane = kind.lane;
    alone = !overlaps;
  }
}

std::string Describe(const std::vector<ScheduledFault>& schedule) {
  std::string text;
  for (const ScheduledFault& fault : schedule) {
    absl::StrAppendFormat(&text, "%6.1f s to %5.1f s  %s\n",
                          static_cast<double>(fault.begin_ms) / 1000,
                          static_cast<double>(fault.end_ms) / 1000,
                          fault.fault);
  }
  return text;
}

}  // namespace quorate::faults
