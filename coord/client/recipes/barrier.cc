#include "coord/client/recipes/barrier.h"

#include <cstddef>
#include <cstdint>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "coord/client/call_deadline.h"
#include "coord/client/error.h"
#include "coord/client/recipes/paths.h"
#include "coord/client/recipes/wait_until.h"
#include "coord/client/session.h"
#include "coord/client/types.h"

namespace quorate::client {

absl::StatusOr<bool> Barrier::Close() {
  const size_t slash = path_.rfind('/');
  if (slash != std::string::npos && slash > 0) {
    const absl::Status made = EnsurePath(session_, path_.substr(0, slash));
    if (!made.ok()) return made;
  }
  const absl::Status created = session_.Write(Create{.path = path_}).status();
  if (IsError(created, "NodeExists")) return false;
  if (!created.ok()) return created;
  return true;
}

absl::StatusOr<bool> Barrier::Open() {
  const absl::Status deleted = session_.Write(Delete{path_}).status();
  if (IsError(deleted, "NoNode")) return false;
  if (!deleted.ok()) return deleted;
  return true;
}

absl::Status Barrier::Wait(int64_t timeout_ms) {
  const CallDeadline deadline(timeout_ms);
  Zxid closed_at = 0;
  return WaitUntil(session_, path_, deadline.until_ms(),
                   [&]() -> absl::StatusOr<bool> {
                     const absl::StatusOr<Stat> stat = session_.Exists(path_);
                     if (IsError(stat.status(), "NoNode")) return true;
                     if (!stat.ok()) return stat.status();
                     if (closed_at == 0) closed_at = stat->czxid;
                     // Another znode means that it was open in between.
                     return stat->czxid != closed_at;
                   });
}

}  // namespace quorate::client
