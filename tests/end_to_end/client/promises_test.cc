// Two rules of the coordination client, each for all calls to which it applies:
// an answer is true when it is given, and a timeout bounds the waiting
// without losing data.

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <future>
#include <memory>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/synchronization/notification.h"
#include "coord/base/status_macros.h"
#include "coord/client/admin.h"
#include "coord/client/error.h"
#include "coord/client/monotonic_wait.h"
#include "coord/client/recipes/barrier.h"
#include "coord/client/recipes/counter.h"
#include "coord/client/recipes/double_barrier.h"
#include "coord/client/recipes/group_membership.h"
#include "coord/client/recipes/leader_election.h"
#include "coord/client/recipes/lock.h"
#include "coord/client/recipes/queue.h"
#include "coord/client/recipes/read_write_lock.h"
#include "coord/client/session.h"
#include "coord/client/types.h"
#include "gtest/gtest.h"
#include "tests/end_to_end/client/ensemble.h"

namespace quorate::client {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

template <typename T>
bool EndsWithin(const std::future<T>& future, milliseconds time) {
  return future.wait_for(time) == std::future_status::ready;
}

void AwaitTrue(const std::function<bool()>& condition) {
  while (!condition()) std::this_thread::sleep_for(milliseconds(5));
}

// --- An answer is true when it is given --------------------------------------

class TrueAnswers : public testing::Test {
 protected:
  static void SetUpTestSuite() { ensemble_ = std::make_unique<Ensemble>(1); }
  static void TearDownTestSuite() { ensemble_.reset(); }

  static inline std::unique_ptr<Ensemble> ensemble_;
};

TEST_F(TrueAnswers, NothingIsHeldAfterTheSessionsTimeEvenDuringACallback) {
  SessionOptions options = ensemble_->Options();
  options.timeout_ms = 4'000;
  absl::Notification may_return;
  const std::unique_ptr<Session> session = ensemble_->Open(options);
  const auto lock = *Lock::Acquire(*session, {.directory = "/lock"});
  const auto read = *ReadWriteLock::AcquireRead(*session, {.directory = "/r"});
  const auto write =
      *ReadWriteLock::AcquireWrite(*session, {.directory = "/w"});
  const auto candidate = *LeaderElection::Stand(
      *session, {.directory = "/election", .on_elected = [&](const auto&) {
                   may_return.WaitForNotification();
                 }});
  AwaitTrue([&] { return candidate->IsLeader(); });
  const std::pair<const char*, std::function<bool()>> claims[] = {
      {"Lock", [&] { return lock->IsHeld(); }},
      {"AcquireRead", [&] { return read->IsHeld(); }},
      {"AcquireWrite", [&] { return write->IsHeld(); }},
      {"IsLeader", [&] { return candidate->IsLeader(); }},
  };
  for (const auto& [name, holds] : claims) EXPECT_TRUE(holds()) << name;
  ensemble_->Pause(0);
  AwaitTrue([&] { return session->state() == SessionState::kExpired; });
  for (const auto& [name, holds] : claims) EXPECT_FALSE(holds()) << name;
  may_return.Notify();
  ensemble_->Resume(0);
}

TEST_F(TrueAnswers, AQueueIsNotEmptyBecauseOthersTookWhatWasListed) {
  const std::unique_ptr<Session> session = ensemble_->Open();
  ASSERT_TRUE(Queue(*session, "/jobs").Put("job").ok());
  // Each worker puts an item before it takes one.
  const auto work = [&] {
    const std::unique_ptr<Session> own = ensemble_->Open();
    Queue queue(*own, "/jobs");
    for (int round = 0; round < 50; ++round) {
      ASSERT_TRUE(queue.Put("job").ok());
      ASSERT_TRUE(queue.TryTake().value().has_value());
    }
  };
  const std::jthread workers[] = {std::jthread(work), std::jthread(work),
                                  std::jthread(work)};
}

TEST_F(TrueAnswers, ABarrierThatClosesAgainReleasesItsWaiters) {
  const std::unique_ptr<Session> session = ensemble_->Open();
  Barrier barrier(*session, "/barrier");
  ASSERT_TRUE(barrier.Close().ok());
  const auto wait = [&] { return barrier.Wait(30'000); };
  std::future<absl::Status> waited = std::async(std::launch::async, wait);
  // No read can see it open.
  const Multi reopen = {{Delete{"/barrier"}, Create{.path = "/barrier"}}};
  while (!EndsWithin(waited, milliseconds(20))) {
    EXPECT_TRUE(session->Write(reopen).ok());
  }
  EXPECT_EQ(waited.get(), absl::OkStatus());
}

TEST_F(TrueAnswers, ReadingACounterCreatesNothing) {
  const std::unique_ptr<Session> session = ensemble_->Open();
  EXPECT_EQ(*Counter(*session, "/counters/a").Get(), 0);
  EXPECT_TRUE(IsError(session->Exists("/counters").status(), "NoNode"));
}

TEST_F(TrueAnswers, NoCallbackOutlastsItsGroupWatcher) {
  absl::Notification has_begun;
  absl::Notification is_destroyed;
  std::atomic<bool> has_outlasted = false;
  std::unique_ptr<Session> session = ensemble_->Open();
  auto watcher = *GroupWatcher::Watch(*session, "/group", [&](const auto&) {
    has_begun.Notify();
    has_outlasted =
        is_destroyed.WaitForNotificationWithTimeout(absl::Milliseconds(300));
  });
  has_begun.WaitForNotification();
  watcher.reset();
  is_destroyed.Notify();
  session.reset();
  EXPECT_FALSE(has_outlasted);
}

// --- A timeout bounds the waiting --------------------------------------------

// What one call works with. No call needs to wait for another client.
struct Stage {
  Session& session;
  SessionOptions options;
  std::string path;
  int64_t timeout_ms;
  // Ends the preparation, and returns when the call is to be made.
  std::function<void()> ready;

  LockOptions lock() const {
    return {.directory = path, .timeout_ms = timeout_ms};
  }
};

struct TimedCall {
  const char* name;
  absl::Status (*run)(const Stage& stage);
  bool refuses_zero = false;
  // Its write hands data to the caller, so it must wait for the answer.
  bool outlasts_silence = false;
};

constexpr TimedCall kTimedCalls[] = {
    {"Lock::Acquire",
     [](const Stage& on) {
       on.ready();
       return Lock::Acquire(on.session, on.lock()).status();
     }},
    {"Lock::Release",
     [](const Stage& on) {
       absl::StatusOr<std::unique_ptr<Lock>> lock;
       do {
         lock = Lock::Acquire(on.session, on.lock());
       } while (absl::IsDeadlineExceeded(lock.status()));
       on.ready();
       return lock.ok() ? (*lock)->Release() : lock.status();
     }},
    {"ReadWriteLock::AcquireRead",
     [](const Stage& on) {
       on.ready();
       return ReadWriteLock::AcquireRead(on.session, on.lock()).status();
     }},
    {"ReadWriteLock::AcquireWrite",
     [](const Stage& on) {
       on.ready();
       return ReadWriteLock::AcquireWrite(on.session, on.lock()).status();
     }},
    {"Barrier::Wait",
     [](const Stage& on) {
       on.ready();
       return Barrier(on.session, on.path).Wait(on.timeout_ms);
     }},
    {"DoubleBarrier::Enter",
     [](const Stage& on) {
       on.ready();
       return DoubleBarrier(on.session, on.path, "a", 1).Enter(on.timeout_ms);
     }},
    {"DoubleBarrier::Leave",
     [](const Stage& on) {
       DoubleBarrier barrier(on.session, on.path, "a", 1);
       EXPECT_TRUE(barrier.Enter(60'000).ok());
       on.ready();
       return barrier.Leave(on.timeout_ms);
     }},
    {"Queue::Take",
     [](const Stage& on) {
       Queue queue(on.session, on.path);
       EXPECT_TRUE(queue.Put("item").ok());
       on.ready();
       return queue.Take(on.timeout_ms).status();
     },
     /*refuses_zero=*/false, /*outlasts_silence=*/true},
    {"Session",
     [](const Stage& on) -> absl::Status {
       SessionOptions options = on.options;
       options.call_timeout_ms = on.timeout_ms;
       on.ready();
       ASSIGN_OR_RETURN(const auto session, Session::Open(options));
       RETURN_IF_ERROR(session->Write(Create{.path = on.path}).status());
       RETURN_IF_ERROR(session->GetData(on.path).status());
       RETURN_IF_ERROR(session->AddWatch("/", WatchKind::kData, {}).status());
       return session->Close();
     },
     /*refuses_zero=*/true},
    {"AdminClient",
     [](const Stage& on) -> absl::Status {
       on.ready();
       ASSIGN_OR_RETURN(const auto admin,
                        AdminClient::Create({.endpoints = on.options.endpoints,
                                             .timeout_ms = on.timeout_ms}));
       return admin->Members().status();
     },
     /*refuses_zero=*/true},
};

// Makes every call with every timeout at once, each on a thread of its own.
class TimeoutTest : public testing::Test {
 protected:
  struct Outcome {
    absl::Status status;
    int64_t took_ms = 0;
  };
  struct Running {
    std::string name;
    bool is_refused = false;
    bool outlasts_silence = false;
    std::future<Outcome> outcome;
  };

  TimeoutTest() {
    options_.timeout_ms = 120'000;
    session_ = ensemble_.Open(options_);
    for (const TimedCall& call : kTimedCalls) {
      for (const int64_t timeout_ms : {int64_t{0}, int64_t{500}, INT64_MAX}) {
        calls_.push_back(
            {absl::StrCat(call.name, " with ", timeout_ms),
             call.refuses_zero && timeout_ms == 0,
             call.outlasts_silence || timeout_ms == INT64_MAX,
             std::async(std::launch::async, &TimeoutTest::Make, this, call,
                        timeout_ms, absl::StrCat("/", calls_.size()))});
      }
    }
    AwaitTrue([this] { return prepared_ == calls_.size(); });
  }

  Outcome Make(const TimedCall& call, int64_t timeout_ms,
               const std::string& path) {
    int64_t began_ms = 0;
    const auto ready = [&] {
      ++prepared_;
      start_.WaitForNotification();
      began_ms = MonotonicMs();
    };
    absl::Status status =
        call.run({*session_, options_, path, timeout_ms, ready});
    return {std::move(status), MonotonicMs() - began_ms};
  }

  Ensemble ensemble_{1};
  SessionOptions options_ = ensemble_.Options();
  std::unique_ptr<Session> session_;
  std::atomic<size_t> prepared_ = 0;
  absl::Notification start_;
  std::vector<Running> calls_;
};

TEST_F(TimeoutTest, AHealthyEnsembleGetsTimeToAnswer) {
  start_.Notify();
  for (Running& call : calls_) {
    const Outcome outcome = call.outcome.get();
    if (call.is_refused) {
      EXPECT_TRUE(absl::IsInvalidArgument(outcome.status)) << call.name;
    } else if (call.outlasts_silence || outcome.took_ms < 400) {
      // Only a machine that has stalled may make a short call fail.
      EXPECT_EQ(outcome.status, absl::OkStatus()) << call.name;
    }
  }
}

TEST_F(TimeoutTest, ASilentEnsembleHoldsUpOnlyEndlessCallsAndTakers) {
  ensemble_.Pause(0);
  start_.Notify();
  const auto limit = std::chrono::steady_clock::now() + seconds(10);
  for (const Running& call : calls_) {
    if (call.outlasts_silence) continue;
    EXPECT_EQ(call.outcome.wait_until(limit), std::future_status::ready)
        << call.name;
  }
  // The silence lasts until any request with a deadline has been given up.
  std::this_thread::sleep_until(limit - seconds(9));
  ensemble_.Resume(0);
  for (Running& call : calls_) {
    const absl::Status status = call.outcome.get().status;
    EXPECT_EQ(status.ok(), call.outlasts_silence)
        << call.name << ": " << status;
  }
}

}  // namespace
}  // namespace quorate::client
