#include "coord/consensus/log/epoch_history.h"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <utility>
#include <vector>

namespace quorate::consensus {

std::optional<EpochHistory> EpochHistory::From(std::vector<EpochStart> starts) {
  if (starts.size() > kMaxEpochs) return std::nullopt;
  for (size_t i = 0; i < starts.size(); ++i) {
    const Epoch before = starts[i].preceding.epoch();
    if (before >= starts[i].epoch || (i > 0 && before != starts[i - 1].epoch)) {
      return std::nullopt;
    }
  }
  EpochHistory history;
  history.starts_ = std::move(starts);
  return history;
}

void EpochHistory::Append(const EpochStart& start) {
  if (!starts_.empty() && starts_.back().epoch != start.preceding.epoch()) {
    starts_.clear();
  }
  if (starts_.size() == kMaxEpochs) starts_.erase(starts_.begin());
  starts_.push_back(start);
}

void EpochHistory::TruncateAfter(Zxid zxid) {
  while (!starts_.empty() && starts_.back().epoch > zxid.epoch()) {
    starts_.pop_back();
  }
}

const EpochStart* EpochHistory::Find(Epoch epoch) const {
  const auto found =
      std::ranges::lower_bound(starts_, epoch, {}, &EpochStart::epoch);
  return found != starts_.end() && found->epoch == epoch ? &*found : nullptr;
}

bool EpochHistory::Lacks(Zxid zxid, const EpochHistory& other) const {
  if (starts_.empty()) return false;
  const EpochStart* ours = Find(zxid.epoch());
  const EpochStart* theirs = other.Find(zxid.epoch());
  if (ours != nullptr && theirs != nullptr && ours->stamp != theirs->stamp) {
    return true;
  }
  const auto next =
      std::ranges::upper_bound(starts_, zxid.epoch(), {}, &EpochStart::epoch);
  return next == starts_.end() ? ours == nullptr : zxid > next->preceding;
}

}  // namespace quorate::consensus
