// TrafficMeter: counts the records and bytes of clients. Thread-safe.

#ifndef QUORATE_BROKER_DATA_TRAFFIC_METER_H_
#define QUORATE_BROKER_DATA_TRAFFIC_METER_H_

#include <atomic>
#include <cstdint>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "broker/data/data_options.h"
#include "broker/record/record_batch.h"

namespace quorate::broker {

class TrafficMeter {
 public:
  void Appended(const BatchHeader& header) {
    records_in_ += static_cast<uint64_t>(header.record_count);
    bytes_in_ += header.size_bytes;
  }
  // `batches` are whole.
  void Fetched(absl::string_view batches) {
    bytes_out_ += batches.size();
    uint64_t records = 0;
    while (!batches.empty()) {
      const absl::StatusOr<BatchHeader> header = PeekBatchHeader(batches);
      if (!header.ok()) break;
      records += static_cast<uint64_t>(header->record_count);
      batches.remove_prefix(header->size_bytes);
    }
    records_out_ += records;
  }
  Traffic Read() const {
    return {records_in_, bytes_in_, records_out_, bytes_out_};
  }

 private:
  std::atomic<uint64_t> records_in_ = 0;
  std::atomic<uint64_t> bytes_in_ = 0;
  std::atomic<uint64_t> records_out_ = 0;
  std::atomic<uint64_t> bytes_out_ = 0;
};

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_DATA_TRAFFIC_METER_H_
