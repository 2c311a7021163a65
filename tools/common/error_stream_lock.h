// ErrorStreamLock: lets any thread write to standard error.
//
// std::cerr flushes std::cout before each write, whichever thread writes. If
// the main thread is waiting for a full pipe at that moment, the same bytes are
// written twice. While this object lives, a mutex guards the error stream's
// buffer, and only the thread that created the object flushes the tied stream.
// That thread's lines therefore keep their order across both streams.
//
// Only that thread may use the tied stream. Write each line in one piece, or
// another thread's line may split it.

#ifndef QUORATE_TOOLS_COMMON_ERROR_STREAM_LOCK_H_
#define QUORATE_TOOLS_COMMON_ERROR_STREAM_LOCK_H_

#include <ostream>
#include <streambuf>
#include <thread>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"

namespace quorate::tools {

class ErrorStreamLock final : private std::streambuf {
 public:
  // `err`, and the stream to which it is tied, must outlive it.
  explicit ErrorStreamLock(std::ostream& err);
  ErrorStreamLock(const ErrorStreamLock&) = delete;
  ErrorStreamLock& operator=(const ErrorStreamLock&) = delete;
  ~ErrorStreamLock() override;

 private:
  std::streamsize xsputn(const char* bytes, std::streamsize size) override;
  int_type overflow(int_type byte) override;
  int sync() override;
  void FlushTiedStream() const;

  std::ostream& err_;
  std::ostream* const tied_;  // may be null
  const std::thread::id owner_ = std::this_thread::get_id();
  absl::Mutex mutex_;
  std::streambuf* const buffer_ ABSL_PT_GUARDED_BY(mutex_);
};

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_COMMON_ERROR_STREAM_LOCK_H_
