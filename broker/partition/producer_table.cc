#include "broker/partition/producer_table.h"

#include <cstdint>
#include <iterator>
#include <optional>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "broker/error/broker_error.h"
#include "broker/record/gap.h"
#include "broker/record/record_batch.h"
#include "coord/base/server_guard.h"

namespace quorate::broker {
namespace {

absl::Status OutOfOrder(const BatchHeader& header, int32_t expected) {
  return BrokerError(
      ErrorKind::kOutOfOrderSequence,
      absl::StrCat("producer ", header.producer_id, " sends sequence ",
                   header.base_sequence, ", expected ", expected));
}

// Whether the batch may be taken where the sequence `next` is expected. Half of
// all sequences are ahead of it, the others behind.
bool MayFollow(const BatchHeader& header, int32_t next) {
  const int32_t ahead = (header.base_sequence - next) & 0x7fffffff;
  return ahead == 0 || (MayFollowGap(header) && ahead < 1 << 30);
}

}  // namespace

absl::StatusOr<std::optional<ProducerTable::Held>> ProducerTable::Check(
    const BatchHeader& header) const {
  if (!On(ServerGuard::kDeduplicateBatches)) return std::nullopt;
  if (header.producer_id == 0) return std::nullopt;
  const auto found = producers_.find(header.producer_id);
  if (found == producers_.end() ||
      found->second.epoch < header.producer_epoch) {
    if (header.base_sequence == 0 || MayFollowGap(header)) return std::nullopt;
    return OutOfOrder(header, 0);
  }
  const Producer& producer = found->second;
  if (header.producer_epoch < producer.epoch) {
    return BrokerError(
        ErrorKind::kFencedProducer,
        absl::StrCat("producer ", header.producer_id, " has epoch ",
                     producer.epoch, " now; this batch has epoch ",
                     header.producer_epoch));
  }
  for (const Batch& batch : producer.batches) {
    if (batch.base_sequence != header.base_sequence ||
        batch.record_count != header.record_count) {
      continue;
    }
    if (batch.checksum != header.checksum) {
      return BrokerError(
          ErrorKind::kOutOfOrderSequence,
          absl::StrCat("producer ", header.producer_id,
                       " has sent another batch with sequence ",
                       header.base_sequence, "; it is stored at offset ",
                       batch.base_offset));
    }
    return Held{batch.base_offset, batch.base_offset + batch.record_count};
  }
  if (!MayFollow(header, producer.next_sequence)) {
    return OutOfOrder(header, producer.next_sequence);
  }
  return std::nullopt;
}

void ProducerTable::Add(const BatchHeader& header) {
  if (header.producer_id == 0) return;
  const auto [at, is_new] = producers_.try_emplace(header.producer_id);
  Producer& producer = at->second;
  if (!is_new) by_offset_.erase(producer.last_offset);
  if (producer.epoch != header.producer_epoch) producer.batches.clear();
  producer.epoch = header.producer_epoch;
  producer.batches.push_back({header.base_sequence, header.record_count,
                              header.base_offset, header.checksum});
  if (producer.batches.size() > kBatches) producer.batches.pop_front();
  FollowLast(header.producer_id, producer);
  if (producers_.size() > max_producers_) {
    producers_.erase(by_offset_.begin()->second);
    by_offset_.erase(by_offset_.begin());
  }
}

void ProducerTable::FollowLast(uint64_t id, Producer& producer) {
  const Batch& last = producer.batches.back();
  producer.next_sequence = static_cast<int32_t>(
      (int64_t{last.base_sequence} + last.record_count) & 0x7fffffff);
  producer.last_offset = last.base_offset;
  by_offset_[last.base_offset] = id;
}

void ProducerTable::TruncateTo(int64_t end_offset) {
  while (!by_offset_.empty() && by_offset_.rbegin()->first >= end_offset) {
    const auto last = std::prev(by_offset_.end());
    const uint64_t id = last->second;
    by_offset_.erase(last);
    Producer& producer = producers_.at(id);
    while (!producer.batches.empty() &&
           producer.batches.back().base_offset >= end_offset) {
      producer.batches.pop_back();
    }
    if (producer.batches.empty()) {
      producers_.erase(id);
    } else {
      FollowLast(id, producer);
    }
  }
}

void ProducerTable::Clear() {
  producers_.clear();
  by_offset_.clear();
}

}  // namespace quorate::broker
