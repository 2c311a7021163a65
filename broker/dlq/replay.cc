#include "broker/dlq/replay.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <string>
#include <system_error>
#include <tuple>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "broker/client/clock.h"
#include "broker/client/dead_letter_queue.h"
#include "broker/client/delivery.h"
#include "broker/client/producer.h"
#include "broker/dlq/resend.h"
#include "broker/dlq/spool.h"
#include "broker/error/broker_error.h"
#include "coord/client/error.h"
#include "coord/runtime/file_system.h"
#include "coord/runtime/posix_file_system.h"
#include "coord/runtime/storage_error.h"

namespace quorate::broker {
namespace {

absl::Status NotLocked(const SpoolDlq& spool, const absl::Status& why) {
  if (storage::StorageErrorOf(why).kind != storage::StorageErrorKind::kLocked) {
    return client::MakeError(why.code(), why.message(), {.kind = "LocalFile"});
  }
  return client::MakeError(absl::StatusCode::kUnavailable,
                           absl::StrCat("another replay of ", spool.path(),
                                        " is running; nothing was sent by this "
                                        "one"),
                           {.kind = "ReplayRunning"});
}

// It follows symbolic links, so that all names of a spool share one lock.
std::string LockPathOf(const SpoolDlq& spool) {
  std::error_code error;
  const std::string real = std::filesystem::canonical(spool.path(), error);
  return absl::StrCat(error ? spool.path() : real, "-replay");
}

// The lock file stays, so it gets the spool's owner and mode. Otherwise a
// replay by root would lock the owner out. If this fails, locking reports why.
void CreateLockFile(const std::string& path, const SpoolDlq& spool) {
  struct stat like = {};
  if (stat(spool.path().c_str(), &like) != 0) return;
  const int fd =
      open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
  if (fd < 0) return;
  std::ignore =
      fchown(fd, geteuid() == 0 ? like.st_uid : geteuid(), like.st_gid);
  fchmod(fd, like.st_mode & 0666);
  close(fd);
}

// Whether no broker has answered, so that further pages would fail too.
bool IsUnanswered(const Delivery& delivery) {
  return Is(delivery.cause, ErrorKind::kNotReady) ||
         (!client::ErrorInfoOf(delivery.cause) && IsWorthRetry(delivery.cause));
}

}  // namespace

absl::StatusOr<ReplayResult> Replay(SpoolDlq& spool, Producer& producer,
                                    const ReplayOptions& options) {
  const std::string lock_path = LockPathOf(spool);
  CreateLockFile(lock_path, spool);
  // The system takes it from a process that dies.
  const auto files = storage::MakePosixFileSystem();
  const auto lock = files->Lock(lock_path);
  if (!lock.ok()) return NotLocked(spool, lock.status());
  ReplayResult result;
  SpoolFilter filter = options.filter;
  filter.waiting = true;
  filter.done = false;
  while (filter.limit > 0) {
    if (options.should_stop && options.should_stop()) {
      result.stopped = true;
      break;
    }
    SpoolFilter next = filter;
    next.limit = std::min(options.page, filter.limit);
    const absl::StatusOr<std::vector<SpooledLetter>> letters = spool.List(next);
    if (!letters.ok()) return letters.status();
    if (letters->empty()) break;
    std::vector<const DeadLetter*> sent;
    for (const SpooledLetter& letter : *letters) sent.push_back(&letter.letter);
    const std::vector<Delivery> deliveries =
        Resend(producer, sent, options.to_topic);
    std::vector<ReplayedLetter> done;
    std::vector<int64_t> failed;
    for (size_t i = 0; i < deliveries.size(); ++i) {
      const SpooledLetter& letter = (*letters)[i];
      const Delivery& delivery = deliveries[i];
      if (delivery.outcome == DeliveryOutcome::kAcknowledged) {
        done.push_back(
            {letter.id, delivery.partition, delivery.offset, letter.puts});
      } else {
        failed.push_back(letter.id);
        if (result.first_failure.ok()) {
          result.first_failure = delivery.cause;
          if (options.on_first_failure)
            options.on_first_failure(delivery.cause);
        }
      }
    }
    absl::Status marked = spool.MarkDone(done, WallMs());
    if (marked.ok()) marked = spool.MarkFailed(failed);
    if (!marked.ok()) return marked;
    result.done += static_cast<int64_t>(done.size());
    result.failed += static_cast<int64_t>(failed.size());
    if (options.on_progress) options.on_progress(result.done, result.failed);
    if (std::ranges::all_of(deliveries, IsUnanswered)) break;
    filter.after_id = letters->back().id;
    filter.limit -= static_cast<int64_t>(letters->size());
  }
  return result;
}

}  // namespace quorate::broker
