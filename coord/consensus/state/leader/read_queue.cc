#include "coord/consensus/state/leader/read_queue.h"

#include <algorithm>
#include <cstdint>
#include <vector>

#include "coord/base/ids.h"
#include "coord/base/zxid.h"

namespace quorate::consensus {

void ReadQueue::Add(Read read) {
  read.round = round_ + 1;
  reads_[read.from].push_back(read);
}

bool ReadQueue::WantsRound() const {
  return std::ranges::any_of(reads_, [this](const auto& entry) {
    return !entry.second.empty() && entry.second.back().round > round_;
  });
}

void ReadQueue::RemoveWhile(absl::FunctionRef<bool(const Read&)> is_answered) {
  for (auto& [from, reads] : reads_) {
    while (!reads.empty() && is_answered(reads.front())) reads.pop_front();
  }
}

std::vector<ReadQueue::Read> ReadQueue::TakeAll() {
  std::vector<Read> all;
  for (const auto& [from, reads] : reads_)
    all.insert(all.end(), reads.begin(), reads.end());
  reads_.clear();
  return all;
}

size_t ReadQueue::size() const {
  size_t count = 0;
  for (const auto& [from, reads] : reads_) count += reads.size();
  return count;
}

}  // namespace quorate::consensus
