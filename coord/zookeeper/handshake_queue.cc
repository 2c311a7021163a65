#include "coord/zookeeper/handshake_queue.h"

#include <poll.h>

#include <algorithm>
#include <utility>

namespace quorate::zookeeper {
namespace {

bool HasClientLeft(int socket) {
  pollfd state = {socket, POLLRDHUP, 0};
  return poll(&state, 1, /*timeout=*/0) > 0;
}

}  // namespace

void HandshakeQueue::Add(Step step) {
  const std::scoped_lock lock(mutex_);
  (step.is_first ? new_ : begun_).push_back(std::move(step));
}

void HandshakeQueue::RunNext() {
  const Step step = Take();
  // Later, a client may close its side and still expect an answer.
  step.run(step.is_first && HasClientLeft(step.socket));
}

HandshakeQueue::Step HandshakeQueue::Take() {
  constexpr size_t kSweptPerStep = 8;
  const auto take = [](std::deque<Step>& steps, size_t index) {
    Step step = std::move(steps[index]);
    steps.erase(steps.begin() + static_cast<ptrdiff_t>(index));
    return step;
  };
  const std::scoped_lock lock(mutex_);
  if (!begun_.empty()) return take(begun_, 0);
  // Otherwise clients that have left would keep their file descriptors for as
  // long as new ones arrive.
  for (size_t i = 0; i < std::min(kSweptPerStep, new_.size()); ++i, ++swept_) {
    swept_ %= new_.size();
    if (HasClientLeft(new_[swept_].socket)) return take(new_, swept_);
  }
  return take(new_, new_.size() - 1);
}

}  // namespace quorate::zookeeper
