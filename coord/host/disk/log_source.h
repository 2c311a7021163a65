// LogSource: reads the records that followers have missed from this member's
// disk. Not thread-safe; blocks on the disk.

#ifndef QUORATE_COORD_HOST_DISK_LOG_SOURCE_H_
#define QUORATE_COORD_HOST_DISK_LOG_SOURCE_H_

#include <map>
#include <vector>

#include "absl/status/statusor.h"
#include "coord/base/ids.h"
#include "coord/consensus/log/record.h"
#include "coord/consensus/state/output.h"
#include "coord/storage/log_cursor.h"
#include "coord/storage/member_storage.h"

namespace quorate::server {

class LogSource {
 public:
  // `storage` must outlive this.
  explicit LogSource(const storage::MemberStorage& storage)
      : storage_(storage) {}

  // Fails as storage::LogCursor does.
  absl::StatusOr<std::vector<consensus::Record>> Read(
      const consensus::LogRead& read);

  // Closes all files, so that removed ones take no space.
  void Close() { cursors_.clear(); }

 private:
  const storage::MemberStorage& storage_;
  std::map<MemberId, storage::LogCursor> cursors_;
};

}  // namespace quorate::server

#endif  // QUORATE_COORD_HOST_DISK_LOG_SOURCE_H_
