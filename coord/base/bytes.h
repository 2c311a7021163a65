// Bytes: an immutable, shared run of bytes.
//
// A txn is encoded once; the log, every peer's stream and a later DIFF hold the
// same buffer. Copying a Bytes copies a pointer. Thread-safe, as the buffer
// never changes. nullptr means "no bytes" and counts as empty.

#ifndef QUORATE_COORD_BASE_BYTES_H_
#define QUORATE_COORD_BASE_BYTES_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>

#include "absl/strings/string_view.h"

namespace quorate {

using Bytes = std::shared_ptr<const absl::string_view>;

// Takes `text` over: copies nothing.
Bytes MakeBytes(std::string text);

inline size_t SizeOf(const Bytes& bytes) { return bytes ? bytes->size() : 0; }

// BytesPacker: copies short runs one behind the other into buffers that they
// share.
//
// Each write leaves a txn in memory that is soon forgotten again, in the same
// order. Packed, that takes fewer allocations, and the processor finds the next
// one where it expects it. A buffer lives as long as any run in it. Not
// thread-safe; the runs are.
class BytesPacker {
 public:
  // A buffer has room for `buffer_bytes`, or for one run that is longer.
  explicit BytesPacker(size_t buffer_bytes) : buffer_bytes_(buffer_bytes) {}

  Bytes Pack(absl::string_view text);
  // The same, but a long text is taken over instead of copied.
  Bytes Take(std::string text);

  // What a run of `size` bytes takes of a buffer.
  static size_t RoomFor(size_t size);
  // Whether Take() needs no buffer for `text`.
  static bool IsTakenOver(const std::string& text);

 private:
  using Word = uint64_t;

  const size_t buffer_bytes_;
  std::shared_ptr<Word[]> buffer_;
  char* next_ = nullptr;  // in buffer_, aligned as a Word
  size_t left_ = 0;
};

}  // namespace quorate

#endif  // QUORATE_COORD_BASE_BYTES_H_
