#include "coord/zookeeper/protocol/output_queue.h"

#include <memory>
#include <utility>

namespace quorate::zookeeper {
namespace {

// Memory is freed, and progress is counted, in steps of about this size.
constexpr size_t kChunkBytes = size_t{64} << 10;
constexpr size_t kMaxIdleTailBytes = size_t{4} << 10;

}  // namespace

void OutputQueue::Append(std::shared_ptr<const replica::SharedAnswer> answer) {
  SealTail();
  chunk_bytes_ += answer->bytes.size();
  chunks_.push_back({"", std::move(answer)});
}

void OutputQueue::EndMessage(size_t cost) {
  tail_cost_ += cost;
  if (tail_.size() >= kChunkBytes) SealTail();
}

OutputQueue::Pieces OutputQueue::Front() const {
  Pieces pieces;
  for (const Chunk& chunk : chunks_) {
    if (pieces.size() == kMaxPieces) break;
    pieces.push_back(chunk.bytes());
  }
  if (pieces.size() < kMaxPieces) pieces.emplace_back(tail_);
  pieces.front().remove_prefix(offset_);
  return pieces;
}

void OutputQueue::Consume(size_t bytes) {
  offset_ += bytes;
  while (!chunks_.empty() && offset_ >= chunks_.front().bytes().size()) {
    offset_ -= chunks_.front().bytes().size();
    chunk_bytes_ -= chunks_.front().bytes().size();
    consumed_cost_ += chunks_.front().cost;
    chunks_.pop_front();
  }
  if (!empty()) return;
  consumed_cost_ += std::exchange(tail_cost_, 0);
  offset_ = 0;
  tail_.clear();
  if (tail_.capacity() > kMaxIdleTailBytes) tail_.shrink_to_fit();
}

void OutputQueue::SealTail() {
  chunk_bytes_ += tail_.size();
  chunks_.push_back(
      {std::exchange(tail_, {}), nullptr, std::exchange(tail_cost_, 0)});
}

}  // namespace quorate::zookeeper
