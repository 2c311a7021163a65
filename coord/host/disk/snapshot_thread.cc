#include "coord/host/disk/snapshot_thread.h"

#include <chrono>
#include <cstdint>
#include <mutex>
#include <utility>

#include "coord/host/disk/background.h"
#include "coord/host/disk/snapshot_worker.h"
#include "coord/host/timings.h"
#include "coord/runtime/monotonic_clock.h"
#include "coord/storage/member_storage.h"

namespace quorate::server {

SnapshotThread::SnapshotThread(const storage::MemberStorage& storage,
                               SnapshotReport& report, Timings& timings,
                               SnapshotWorker::Threads threads)
    : timings_(timings),
      worker_(storage, report, timings, MonotonicUs, std::move(threads),
              [this] { Rest(); }),
      thread_([this] { Run(); }) {}

SnapshotThread::~SnapshotThread() { Stop(); }

void SnapshotThread::Post(SnapshotJob job) {
  const std::scoped_lock lock(mutex_);
  if (!stopping_) jobs_.push_back(std::move(job));
  wanted_.notify_one();
}

void SnapshotThread::Stop() {
  {
    const std::scoped_lock lock(mutex_);
    stopping_ = true;
    jobs_.clear();
  }
  wanted_.notify_one();
  if (thread_.joinable()) thread_.join();
}

void SnapshotThread::Run() {
  EnterBackground();
  for (;;) {
    SnapshotJob job;
    {
      std::unique_lock lock(mutex_);
      wanted_.wait(lock, [this] { return stopping_ || !jobs_.empty(); });
      if (stopping_) return;
      job = std::move(jobs_.front());
      jobs_.pop_front();
    }
    working_since_us_ = MonotonicUs();
    worker_.Do(job);
  }
}

void SnapshotThread::Rest() {
  constexpr int64_t kLogBusyUs = 100'000;  // after each of its syncs
  const uint64_t syncs = timings_.fsync_us.total();
  if (std::exchange(syncs_seen_, syncs) != syncs) {
    log_busy_until_us_ = MonotonicUs() + kLogBusyUs;
  } else if (MonotonicUs() > log_busy_until_us_) {
    working_since_us_ = MonotonicUs();
    return;
  }
  const int64_t rest_us = RestUs(MonotonicUs() - working_since_us_);
  if (rest_us == 0) return;
  std::unique_lock lock(mutex_);
  wanted_.wait_for(lock, std::chrono::microseconds(rest_us),
                   [this] { return stopping_; });
  working_since_us_ = MonotonicUs();
}

}  // namespace quorate::server
