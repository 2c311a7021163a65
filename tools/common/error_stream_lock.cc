#include "tools/common/error_stream_lock.h"

#include <ostream>
#include <thread>

#include "absl/synchronization/mutex.h"

namespace quorate::tools {

ErrorStreamLock::ErrorStreamLock(std::ostream& err)
    : err_(err), tied_(err.tie(nullptr)), buffer_(err.rdbuf()) {
  err_.rdbuf(this);
}

ErrorStreamLock::~ErrorStreamLock() {
  err_.rdbuf(buffer_);
  err_.tie(tied_);
}

std::streamsize ErrorStreamLock::xsputn(const char* bytes,
                                        std::streamsize size) {
  FlushTiedStream();
  const absl::MutexLock lock(&mutex_);
  return buffer_->sputn(bytes, size);
}

ErrorStreamLock::int_type ErrorStreamLock::overflow(int_type byte) {
  if (byte == traits_type::eof()) return traits_type::not_eof(byte);
  const char character = traits_type::to_char_type(byte);
  return xsputn(&character, 1) == 1 ? byte : traits_type::eof();
}

int ErrorStreamLock::sync() {
  FlushTiedStream();
  const absl::MutexLock lock(&mutex_);
  return buffer_->pubsync();
}

// This runs outside the lock, so that a full pipe stops no other thread.
void ErrorStreamLock::FlushTiedStream() const {
  if (tied_ != nullptr && std::this_thread::get_id() == owner_) tied_->flush();
}

}  // namespace quorate::tools
