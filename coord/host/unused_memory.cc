#include "coord/host/unused_memory.h"

#include <algorithm>
#include <chrono>
#include <thread>

// From gperftools' malloc_extension_c.h. They are null without tcmalloc.
extern "C" {
// NOLINTNEXTLINE(readability-identifier-naming)
[[gnu::weak]] int MallocExtension_GetNumericProperty(const char* name,
                                                     size_t* value);
// NOLINTNEXTLINE(readability-identifier-naming)
[[gnu::weak]] void MallocExtension_ReleaseToSystem(size_t bytes);
}

namespace quorate::server {
namespace {

// Other threads cannot allocate large blocks while a step is released.
constexpr size_t kReleaseStepBytes = size_t{1} << 20;

size_t FreeHeapBytes() {
  size_t bytes = 0;
  if (MallocExtension_GetNumericProperty != nullptr)
    MallocExtension_GetNumericProperty("tcmalloc.pageheap_free_bytes", &bytes);
  return bytes;
}

}  // namespace

UnusedMemory::UnusedMemory()
    : heap_{FreeHeapBytes, MallocExtension_ReleaseToSystem} {}

void UnusedMemory::Check(int64_t now_ms) {
  least_free_bytes_ = std::min(least_free_bytes_, heap_.free_bytes());
  if (now_ms < period_end_ms_) return;
  for (size_t step = least_free_bytes_ / kReleaseStepBytes; step > 0; --step) {
    heap_.release(kReleaseStepBytes);
    std::this_thread::sleep_for(std::chrono::microseconds(100));
  }
  period_end_ms_ = now_ms + kPeriodMs;
  least_free_bytes_ = heap_.free_bytes();
}

}  // namespace quorate::server
