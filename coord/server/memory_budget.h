// MemoryBudget: divides a member's memory. docs/limits.md has the results.

#ifndef QUORATE_COORD_SERVER_MEMORY_BUDGET_H_
#define QUORATE_COORD_SERVER_MEMORY_BUDGET_H_

#include <cstdint>

namespace quorate::server {

// All in bytes.
struct MemoryBudget {
  uint64_t tree = 0;
  uint64_t watches = 0;
  uint64_t waiting_requests = 0;
  uint64_t zookeeper_requests = 0;  // a part of waiting_requests
  uint64_t arriving_frames = 0;     // on the ZooKeeper port
  uint64_t arriving_messages = 0;   // over gRPC
  uint64_t grpc_spare = 0;
  uint64_t unread_replies = 0;
  uint64_t connection_backlog = 0;
  // For each of these: the uncommitted log, the retained log, the queue to
  // another member, and the log between two snapshots, which a member holds
  // while it starts.
  uint64_t log = 0;
};

MemoryBudget DivideMemory(uint64_t memory_bytes);

// Limits such as `ulimit -d` count each thread's whole stack, used or not.
// Under one, this gives smaller stacks to the threads that start from now on.
void FitStacksToProcessLimit();

}  // namespace quorate::server

#endif  // QUORATE_COORD_SERVER_MEMORY_BUDGET_H_
