#include "coord/server/memory_budget.h"

#include <pthread.h>
#include <sys/resource.h>

#include <algorithm>

#include "coord/rpc/server_options.h"

namespace quorate::server {

MemoryBudget DivideMemory(uint64_t memory_bytes) {
  constexpr uint64_t kMiB = uint64_t{1} << 20;
  // The program, its stacks and its caches.
  constexpr uint64_t kFixedBytes = 64 * kMiB;
  // The largest znode must pass every queue, beside some small requests.
  constexpr uint64_t kLeastQueueBytes = rpc::kMaxMessageBytes + 4 * kMiB;
  const uint64_t usable =
      memory_bytes - std::min(kFixedBytes, memory_bytes / 2);
  const uint64_t queue = std::clamp(usable / 8, kLeastQueueBytes, 256 * kMiB);
  // A snapshot keeps a copy of each znode that changes while it is written, so
  // the tree can take twice its size for a moment.
  return {.tree = usable / 3,
          .watches = memory_bytes / 4,
          .waiting_requests = queue,
          .zookeeper_requests = queue / 4,
          .arriving_frames = queue / 2,
          .arriving_messages = queue,
          .grpc_spare = std::max(queue / 2 * 3, 64 * kMiB),
          .unread_replies = std::clamp(usable / 16, 8 * kMiB, 256 * kMiB),
          .connection_backlog = std::min(2 * queue, 64 * kMiB),
          .log = std::clamp(usable / 16, kLeastQueueBytes, 64 * kMiB)};
}

void FitStacksToProcessLimit() {
  const auto is_limited = [](auto resource) {
    rlimit limit = {};
    return getrlimit(resource, &limit) == 0 && limit.rlim_cur != RLIM_INFINITY;
  };
  if (!is_limited(RLIMIT_DATA) && !is_limited(RLIMIT_AS)) return;
  pthread_attr_t attributes;
  pthread_attr_init(&attributes);
  pthread_attr_setstacksize(&attributes, size_t{512} << 10);
  pthread_setattr_default_np(&attributes);
  pthread_attr_destroy(&attributes);
}

}  // namespace quorate::server
