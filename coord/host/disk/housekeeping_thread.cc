#include "coord/host/disk/housekeeping_thread.h"

#include <chrono>
#include <cstdint>
#include <functional>
#include <mutex>
#include <utility>

#include "absl/status/status.h"
#include "coord/host/disk/background.h"
#include "coord/runtime/storage_error.h"
#include "coord/storage/member_storage.h"

namespace quorate::server {
namespace {

// Of the next segment, prepared at once. While it keeps ahead of the log, no
// sync waits for more.
constexpr uint64_t kPrepareBytes = 256 << 10;
constexpr std::chrono::milliseconds kDiskFullPause(200);

}  // namespace

HousekeepingThread::HousekeepingThread(
    storage::MemberStorage& storage,
    std::function<void(const absl::Status&)> failed)
    : storage_(storage),
      failed_(std::move(failed)),
      thread_([this] { Run(); }) {}

HousekeepingThread::~HousekeepingThread() { Stop(); }

void HousekeepingThread::Post(Work work) {
  const std::scoped_lock lock(mutex_);
  if (!stopping_) works_.push_back(std::move(work));
  wanted_.notify_one();
}

void HousekeepingThread::PrepareSegment() {
  const std::scoped_lock lock(mutex_);
  is_preparing_ = true;
  wanted_.notify_one();
}

void HousekeepingThread::Stop() {
  {
    const std::scoped_lock lock(mutex_);
    stopping_ = true;
    works_.clear();
  }
  wanted_.notify_one();
  if (thread_.joinable()) thread_.join();
}

void HousekeepingThread::Run() {
  EnterBackground();
  for (;;) {
    Work work;
    {
      std::unique_lock lock(mutex_);
      const auto is_wanted = [this] {
        return stopping_ || is_preparing_ || !works_.empty();
      };
      if (!is_full_) {
        wanted_.wait(lock, is_wanted);
      } else if (!wanted_.wait_for(lock, kDiskFullPause, is_wanted)) {
        is_preparing_ = true;
      }
      if (stopping_) return;
      if (!works_.empty()) {
        work = std::move(works_.front());
        works_.pop_front();
      }
    }
    if (work) {
      Report(work(storage_));
    } else {
      PrepareSome();
    }
  }
}

// Only the first error of a storage is its own: the others repeat it, and so
// does the replica's stop.
void HousekeepingThread::Report(const absl::Status& status) {
  if (storage::IsDiskFull(status)) {
    is_full_ = true;
  } else if (!status.ok()) {
    failed_(status);
  }
}

void HousekeepingThread::PrepareSome() {
  is_full_ = false;
  // First what could not be removed for want of room.
  absl::Status status = storage_.RemoveFiles({});
  if (status.ok()) status = storage_.Prepare(kPrepareBytes);
  Report(status);
  if (status.ok() && !storage_.IsPrepared()) return;
  const std::scoped_lock lock(mutex_);
  is_preparing_ = false;
}

}  // namespace quorate::server
