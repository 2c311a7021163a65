// UnusedMemory: returns freed memory to the system after a burst.
//
// tcmalloc keeps what was freed until it is asked. This asks for what has been
// free for a whole period, so a busy member keeps what it is about to reuse.
// It does nothing in a program with another allocator. Not thread-safe.

#ifndef QUORATE_COORD_HOST_UNUSED_MEMORY_H_
#define QUORATE_COORD_HOST_UNUSED_MEMORY_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <utility>

namespace quorate::server {

class UnusedMemory {
 public:
  static constexpr int64_t kPeriodMs = 5'000;

  struct Heap {
    std::function<size_t()> free_bytes;
    std::function<void(size_t bytes)> release;
  };

  // Looks after this process's heap.
  UnusedMemory();
  explicit UnusedMemory(Heap heap) : heap_(std::move(heap)) {}

  // Call it several times in each period, on a thread that may wait.
  void Check(int64_t now_ms);

 private:
  Heap heap_;
  int64_t period_end_ms_ = 0;
  size_t least_free_bytes_ = 0;  // in this period
};

}  // namespace quorate::server

#endif  // QUORATE_COORD_HOST_UNUSED_MEMORY_H_
