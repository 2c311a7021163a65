// DataOptions: how a data plane is to work. ReplicaInfo: what it tells of one
// replica.

#ifndef QUORATE_BROKER_DATA_DATA_OPTIONS_H_
#define QUORATE_BROKER_DATA_DATA_OPTIONS_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "broker/data/outside.h"
#include "broker/data/requests.h"
#include "broker/image/cluster_image.h"
#include "coord/runtime/file_system.h"
#include "coord/runtime/logger.h"

namespace quorate::broker {

struct DataOptions {
  BrokerId id = kNoBroker;
  std::string directory = {};    // is there; "data" is made in it
  std::string ensemble_id = {};  // 16 bytes; images of others are refused.
                                 // Empty: not looked at (unsafe)
  // Not owned; all are needed and must outlive the DataPlane.
  storage::FileSystem* file_system = nullptr;
  IsrClient* isr = nullptr;
  FetchClient* fetch = nullptr;
  // Not owned, and may be null. It gets the lines about logs that are set
  // aside.
  server::Logger* logger = nullptr;

  // A follower that has not caught up for so long leaves the in-sync set.
  int64_t replica_lag_ms = 10'000;
  // How a follower asks: how long its leader may wait, and for how much.
  int64_t fetch_wait_ms = 500;
  int64_t fetch_bytes = 4 << 20;
  // After an error of a leader it waits so long, doubled up to ten times.
  int64_t fetch_backoff_ms = 50;
  // An image makes logs for so long at most, as a newer one may wait. The
  // others are made when it comes again.
  int64_t make_logs_ms = 1'000;
  // How often it looks for segments that are to be removed, and makes high
  // watermarks durable.
  int64_t housekeeping_ms = 5'000;
  // More requests than these that wait are refused with Overloaded. Fetches of
  // followers are counted by themselves.
  size_t max_waiting_produces = 10'000;
  size_t max_waiting_fetches = 10'000;
  // No log is created while there are this many; 0: unlimited.
  int64_t max_replicas = 0;

  // A replica has stopped; may be empty. On any thread, must not block. After
  // DataLoss the broker can go on, and must register again before the log can
  // be replaced. Any other error means that the disk has failed.
  std::function<void(const PartitionId&, const absl::Status&)> on_failed = {};
  // The disk is full: again every second, as long as it is; then once that it
  // is not. May be empty; as above.
  std::function<void(bool is_full)> on_disk_full = {};
  // Every fetch from this leader has failed for `replica_lag_ms`. Called again
  // once a minute while that lasts. May be empty; on any thread.
  std::function<void(BrokerId, const absl::Status&)> on_fetch_failing = {};
};

// Of one replica, for status pages and tests.
struct ReplicaInfo {
  PartitionId of = {};
  uint64_t topic_id = 0;
  int32_t leader_epoch = -1;
  int64_t log_start_offset = 0;
  int64_t high_watermark = 0;
  int64_t durable_end = 0;
  int64_t size_bytes = 0;
  std::vector<BrokerId> isr = {};
  // What opening has cut from the end of the log; empty: nothing.
  std::string torn_tail = {};
  absl::Status failed = {};  // OK: at work
  uint64_t failed_in_broker_epoch = 0;
};

// What producers have appended and consumers have fetched, without replication.
struct Traffic {
  uint64_t records_in = 0;
  uint64_t bytes_in = 0;
  uint64_t records_out = 0;
  uint64_t bytes_out = 0;
};

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_DATA_DATA_OPTIONS_H_
