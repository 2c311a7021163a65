#include "coord/client/recipes/lock.h"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "absl/base/thread_annotations.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/synchronization/mutex.h"
#include "coord/base/status_macros.h"
#include "coord/client/await.h"
#include "coord/client/call_deadline.h"
#include "coord/client/fencing_token.h"
#include "coord/client/monotonic_wait.h"
#include "coord/client/recipes/paths.h"
#include "coord/client/recipes/place_in_line.h"
#include "coord/client/session.h"

namespace quorate::client {
namespace {

// What the session's thread reports to the thread that wants the lock.
struct LockAttempt {
  absl::Mutex mutex;
  MonotonicCondVar changed;
  bool is_blocked ABSL_GUARDED_BY(mutex) = false;
  std::optional<absl::StatusOr<FencingToken>> token ABSL_GUARDED_BY(mutex);
};

// Waits until `free_by_ms` for other holders, but until `answer_by_ms` to learn
// whether there are any.
absl::StatusOr<FencingToken> AwaitToken(LockAttempt& attempt,
                                        const LockOptions& options,
                                        int64_t free_by_ms,
                                        int64_t answer_by_ms) {
  absl::MutexLock lock(&attempt.mutex);
  while (!attempt.token) {
    const int64_t left_ms =
        (attempt.is_blocked ? free_by_ms : answer_by_ms) - MonotonicMs();
    if (left_ms <= 0) {
      return absl::DeadlineExceededError(
          attempt.is_blocked
              ? absl::StrCat("the lock ", options.directory,
                             " was not free within ", options.timeout_ms, " ms")
              : absl::StrCat("the request for the lock ", options.directory,
                             " was not answered in time"));
    }
    attempt.changed.WaitFor(&attempt.mutex, left_ms);
  }
  return *attempt.token;
}

}  // namespace

absl::StatusOr<std::unique_ptr<Lock>> Lock::Acquire(Session& session,
                                                    LockOptions options) {
  PlaceOptions place;
  place.prefix = "lock-";
  return AcquirePlace(session, options, std::move(place));
}

absl::StatusOr<std::unique_ptr<Lock>> Lock::AcquirePlace(
    Session& session, const LockOptions& options, PlaceOptions place_options) {
  const CallDeadline deadline(options.timeout_ms);
  RETURN_IF_ERROR(EnsurePath(session, options.directory));
  ASSIGN_OR_RETURN(const int64_t answer_ms,
                   CallDeadline::RequestTimeoutMs(INT64_MAX));
  place_options.directory = options.directory;
  place_options.marker = kLockMarker;
  place_options.data = options.data;
  place_options.fail_if_blocked = options.only_if_free;
  const auto attempt = std::make_shared<LockAttempt>();
  place_options.on_blocked = [attempt] {
    absl::MutexLock lock(&attempt->mutex);
    attempt->is_blocked = true;
    attempt->changed.SignalAll();
  };
  std::shared_ptr<PlaceInLine> place = PlaceInLine::Enter(
      session, std::move(place_options),
      [attempt](absl::StatusOr<FencingToken> token) {
        absl::MutexLock lock(&attempt->mutex);
        attempt->token = std::move(token);
        attempt->changed.SignalAll();
      },
      options.on_lost);
  // Its znode is created and then the line is read, which are two requests.
  const int64_t answer_by_ms =
      MonotonicIn(std::max(answer_ms, 2 * CallDeadline::kMinAnswerMs));
  absl::StatusOr<FencingToken> token =
      AwaitToken(*attempt, options, deadline.until_ms(), answer_by_ms);
  if (!token.ok()) {
    place->Leave(nullptr);
    return token.status();
  }
  return std::unique_ptr<Lock>(
      new Lock(session, std::move(place), *std::move(token),
               std::max(options.timeout_ms, CallDeadline::kMinAnswerMs)));
}

Lock::~Lock() { place_->Leave(nullptr); }

absl::Status Lock::Release() {
  const absl::Status may_block = session_.MayBlock();
  if (!may_block.ok()) return may_block;
  struct Done {};
  const std::optional<absl::StatusOr<Done>> left = Await<Done>(
      timeout_ms_, [this](std::function<void(absl::StatusOr<Done>)> done) {
        place_->Leave([done = std::move(done)](absl::Status status) {
          if (status.ok()) {
            done(Done());
          } else {
            done(std::move(status));
          }
        });
      });
  if (!left) {
    return absl::DeadlineExceededError(
        "the release of the lock was not confirmed in time; the lock will "
        "still be released");
  }
  return left->status();
}

}  // namespace quorate::client
