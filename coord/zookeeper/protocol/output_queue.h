// OutputQueue: the bytes that wait to be sent to one client.
//
// A shared answer is referred to, not copied. The queue also adds up what the
// messages that were sent count for at the replica. Not thread-safe.

#ifndef QUORATE_COORD_ZOOKEEPER_PROTOCOL_OUTPUT_QUEUE_H_
#define QUORATE_COORD_ZOOKEEPER_PROTOCOL_OUTPUT_QUEUE_H_

#include <cstddef>
#include <deque>
#include <memory>
#include <string>

#include "absl/container/inlined_vector.h"
#include "absl/strings/string_view.h"
#include "coord/replica/reads/shared_answer.h"

namespace quorate::zookeeper {

class OutputQueue {
 public:
  static constexpr size_t kMaxPieces = 32;
  using Pieces = absl::InlinedVector<absl::string_view, kMaxPieces>;

  // The end of the queue, to append to.
  std::string& tail() { return tail_; }
  void Append(std::shared_ptr<const replica::SharedAnswer> answer);
  // Ends a message whose replica::SizeOf() is `cost`.
  void EndMessage(size_t cost);

  size_t size() const { return chunk_bytes_ + tail_.size() - offset_; }
  bool empty() const { return size() == 0; }
  // Returns the start of the queue, which is valid until the queue changes.
  Pieces Front() const;
  // REQUIRES: bytes <= size().
  void Consume(size_t bytes);

  // The cost of the messages that were consumed. The caller resets it.
  size_t& consumed_cost() { return consumed_cost_; }

 private:
  struct Chunk {
    absl::string_view bytes() const { return shared ? shared->bytes : own; }

    std::string own;
    std::shared_ptr<const replica::SharedAnswer> shared;
    size_t cost = 0;  // of the messages that end in it
  };

  void SealTail();

  std::deque<Chunk> chunks_;
  size_t chunk_bytes_ = 0;
  std::string tail_;
  size_t tail_cost_ = 0;
  size_t offset_ = 0;  // consumed of the first chunk, or else of the tail
  size_t consumed_cost_ = 0;
};

}  // namespace quorate::zookeeper

#endif  // QUORATE_COORD_ZOOKEEPER_PROTOCOL_OUTPUT_QUEUE_H_
