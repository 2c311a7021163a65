// SetAsideLogs: keeps the logs that a broker's image no longer lists, because
// the image may be wrong, and damaged logs, because the other replicas may be
// damaged too. It deletes them after three days, or sooner if the disk runs out
// of space. Damaged logs then go first, because the others may have no copy.
//
// The folders hold all state, so an operator may move or delete them.
// FileSystem cannot list or remove directories, so those calls bypass it.
//
// Not thread-safe, except for size_bytes(). Times are milliseconds since 1970.

#ifndef QUORATE_BROKER_DATA_SET_ASIDE_LOGS_H_
#define QUORATE_BROKER_DATA_SET_ASIDE_LOGS_H_

#include <atomic>
#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "broker/log/stored_log.h"
#include "coord/runtime/file_system.h"
#include "coord/runtime/logger.h"

namespace quorate::broker {

class SetAsideLogs {
 public:
  static constexpr int64_t kKeepMs = int64_t{3} * 24 * 3'600'000;
  // The logs are deleted while less than this, and less than a tenth of the
  // disk, is free.
  static constexpr uint64_t kReserveBytes = uint64_t{256} << 20;

  enum class Reason { kUnlisted, kDamaged };

  // `files` and `logger` must outlive it; `logger` may be null.
  SetAsideLogs(storage::FileSystem& files, std::string log_directory,
               server::Logger* logger)
      : files_(files), directory_(std::move(log_directory)), logger_(logger) {}

  // Finds the folders that are there now.
  void Refresh();
  // Sets a log aside that is no longer in use, or removes it if it is empty.
  // After an error, call it again.
  absl::Status Add(const std::string& topic, int32_t partition, int64_t now_ms,
                   Reason reason);
  // Deletes a log that has expired, or whose space is needed. Returns false
  // if there was nothing to do.
  bool DeleteOneIfDue(int64_t now_ms, bool disk_refuses_writes);

  uint64_t size_bytes() const { return size_bytes_.load(); }

 private:
  struct Entry {
    StoredLog log;
    LogExtent extent;
    bool is_damaged = false;
  };
  // When the log was set aside, and its folder.
  using Key = std::pair<int64_t, std::string>;
  using Entries = std::map<Key, Entry>;

  bool IsShortOfSpace() const;
  // The oldest damaged log, or else the oldest log.
  Entries::iterator FirstToGiveWay();
  void Delete(Entries::iterator which, absl::string_view why);
  void Report(absl::string_view message, const Entry& entry,
              absl::string_view why) const;

  storage::FileSystem& files_;
  const std::string directory_;
  server::Logger* const logger_;
  Entries entries_;
  std::atomic<uint64_t> size_bytes_ = 0;
};

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_DATA_SET_ASIDE_LOGS_H_
