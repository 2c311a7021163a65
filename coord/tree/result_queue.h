// ResultQueue: the results of one session's latest writes, oldest first.
//
// Each write adds one, and most are forgotten soon without having been looked
// at. So they are kept as bytes, all in one piece of memory that is used again.
// Not thread-safe.

#ifndef QUORATE_COORD_TREE_RESULT_QUEUE_H_
#define QUORATE_COORD_TREE_RESULT_QUEUE_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/strings/string_view.h"
#include "coord/tree/digest.h"
#include "coord/tree/session_id.h"
#include "coord/tree/txn/txn_result.h"

namespace quorate::tree {

class ResultQueue {
 public:
  // That of write `request_id` of `session`, which the digest covers too.
  void Push(SessionId session, int64_t request_id,
            const RememberedResult& result);
  // REQUIRES: !empty().
  void PopFront();

  size_t size() const { return entries_.size() - num_popped_; }
  bool empty() const { return size() == 0; }
  // As AppendResult() makes them; valid until the next change. REQUIRES:
  // `index` is below size(); the oldest is 0.
  absl::string_view BytesOf(size_t index) const;
  uint64_t size_bytes() const { return end() - StartOf(0); }
  Digest digest() const { return digest_; }
  // Memory that they take, with what is kept for the next ones.
  size_t held_bytes() const {
    return bytes_.capacity() + entries_.capacity() * sizeof(Entry);
  }

  // Whether they hold the same results.
  bool operator==(const ResultQueue& other) const;

 private:
  struct Entry {
    uint64_t start = 0;  // among the bytes of all that were ever pushed
    Digest digest = 0;
  };

  uint64_t end() const { return first_byte_ + bytes_.size(); }
  uint64_t StartOf(size_t index) const {
    return index == size() ? end() : entries_[num_popped_ + index].start;
  }
  // Gives up the room of those that were popped.
  void Compact();

  std::string bytes_;
  uint64_t first_byte_ = 0;  // where bytes_ starts, as Entry::start
  std::vector<Entry> entries_;
  size_t num_popped_ = 0;  // of the first entries_
  Digest digest_ = 0;
};

}  // namespace quorate::tree

#endif  // QUORATE_COORD_TREE_RESULT_QUEUE_H_
