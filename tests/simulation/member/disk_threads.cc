#include "tests/simulation/member/disk_threads.h"

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "coord/base/status_macros.h"
#include "coord/runtime/storage_error.h"

namespace quorate::simulation {
namespace {

constexpr Micros kDiskFullPause = 50 * kMillisecond;
constexpr Micros kHungDiskPoll = 20 * kMillisecond;
constexpr uint64_t kPrepareBytes = 256 << 10;

}  // namespace

DiskThreads::DiskThreads(EnsembleWorld& world, storage::FaultFileSystem& disk,
                         storage::MemberStorage& storage,
                         const DiskTimes& times, DiskListener& listener)
    : world_(world),
      disk_(disk),
      storage_(storage),
      times_(times),
      listener_(listener),
      log_(storage, *this, timings_, [&world] { return world.now(); }),
      snapshots_(
          storage, *this, timings_, [&world] { return world.now(); },
          {.post_to_log =
               [this](server::LogWork work) {
                 PostToLog({world_.now(), std::move(work)});
               },
           .post_to_housekeeping =
               std::bind_front(&DiskThreads::PostToHousekeeping, this)},
          [] {}) {}

void DiskThreads::Add(replica::Job job) {
  if (auto* batch = std::get_if<replica::WriteBatch>(&job)) {
    if (world_.sabotage == Sabotage::kAckBeforeSync) {
      ++world_.sabotaged;
      listener_.Later(0, [this, id = batch->id] { listener_.Written(id); });
    }
    PostToLog({world_.now(), std::move(*batch)});
  } else if (auto* compact = std::get_if<replica::Compact>(&job)) {
    PostToLog({world_.now(), [this, job = std::move(*compact)](auto&) {
                 return Compact(job);
               }});
  } else if (auto* load = std::get_if<replica::LoadSnapshot>(&job)) {
    PostToSnapshots({0, *load});
  } else if (auto* read = std::get_if<consensus::LogRead>(&job)) {
    Post(read_tasks_, [this, read = *read] { ReadLog(read); });
  } else if (auto* begin = std::get_if<replica::SnapshotBegin>(&job)) {
    PostToSnapshots({++turn_, *begin});
  } else if (auto* piece = std::get_if<replica::SnapshotPiece>(&job)) {
    PostToSnapshots({turn_, std::move(*piece)});
  } else if (auto* finish = std::get_if<replica::SnapshotFinish>(&job)) {
    PostToSnapshots({turn_, std::move(*finish)});
  } else if (auto* abandon = std::get_if<replica::SnapshotAbandon>(&job)) {
    ++world_.statistics.outcomes["snapshots abandoned"];
    PostToSnapshots({turn_++, *abandon});
  }
}

Micros DiskThreads::Duration() {
  return times_.slowness *
         world_.random.Between(times_.min_sync, times_.max_sync);
}

void DiskThreads::Complete(Micros delay, const bool& hangs,
                           std::function<void()> action) {
  listener_.Later(delay, [this, &hangs, action = std::move(action)] {
    if (hangs) return Complete(kHungDiskPoll, hangs, action);
    action();
  });
}

// Reports are delivered later, so those of a call that lost the power are not.
bool DiskThreads::HasPower() {
  if (!disk_.crashed()) return true;
  listener_.PowerLost();
  return false;
}

void DiskThreads::Post(Tasks& thread, std::function<void()> task) {
  thread.push_back(std::move(task));
  if (thread.size() == 1) RunFirst(thread);
}

void DiskThreads::RunFirst(Tasks& thread) {
  const bool& hangs =
      &thread == &read_tasks_ ? times_.reads_hang : times_.writes_hang;
  Complete(Duration(), hangs, [this, &thread] {
    thread.front()();
    thread.pop_front();
    if (HasPower() && !thread.empty()) RunFirst(thread);
  });
}

void DiskThreads::PostToSnapshots(server::SnapshotJob job) {
  Post(snapshot_tasks_, [this, job = std::move(job)] { snapshots_.Do(job); });
}

void DiskThreads::PostToHousekeeping(server::LogWork work) {
  Post(housekeeping_tasks_, [this, work = std::move(work)] {
    const absl::Status status = work(storage_);
    if (!status.ok() && !storage::IsDiskFull(status)) StorageFailed(status);
  });
}

void DiskThreads::PostToLog(server::LogJob job) {
  log_jobs_.push_back(std::move(job));
  if (!log_is_busy_) StartLog();
}

// Jobs that arrive while the worker is busy share its next sync.
void DiskThreads::StartLog() {
  const bool retries = log_.WantsRetry();
  log_is_busy_ = retries || !log_jobs_.empty();
  if (!log_is_busy_) return;
  log_.Add(std::exchange(log_jobs_, {}));
  Complete(retries ? kDiskFullPause : Duration(), times_.writes_hang, [this] {
    log_.Work();
    if (HasPower()) StartLog();
  });
}

void DiskThreads::ReadLog(const consensus::LogRead& read) {
  auto records = log_source_.Read(read);
  ++world_.statistics.outcomes[records.ok() ? "batches read from the disk"
                                            : "reads of the log refused"];
  if (!records.ok()) records.emplace();
  listener_.Later(0, [this, read, records = *std::move(records)] {
    listener_.LogWasRead(read, records);
  });
}

absl::Status DiskThreads::Compact(const replica::Compact& compact) {
  ASSIGN_OR_RETURN(std::vector<std::string> files,
                   storage_.Compact(compact.zxid, compact.snapshots_in_use));
  PostToHousekeeping([files = std::move(files)](storage::MemberStorage& same) {
    return same.RemoveFiles(files);
  });
  return absl::OkStatus();
}

void DiskThreads::Written(uint64_t id) {
  if (world_.sabotage == Sabotage::kAckBeforeSync) return;
  listener_.Later(0, [this, id] { listener_.Written(id); });
}

void DiskThreads::StorageFailed(const absl::Status& status) {
  listener_.Later(0, [this, status] { listener_.StorageFailed(status); });
}

void DiskThreads::DiskFull(bool full) {
  listener_.Later(0, [this, full] { listener_.DiskFull(full); });
}

void DiskThreads::SegmentWanted() {
  if (!housekeeping_tasks_.empty()) return;
  PostToHousekeeping([](storage::MemberStorage& storage) {
    return storage.Prepare(kPrepareBytes);
  });
}

void DiskThreads::ReportOf(uint64_t turn, std::function<void()> report) {
  listener_.Later(0, [this, turn, report = std::move(report)] {
    if (turn == turn_) report();
  });
}

void DiskThreads::PieceWritten(uint64_t turn) {
  ReportOf(turn, [this] { listener_.SnapshotPieceWritten(); });
}

void DiskThreads::Published(uint64_t turn, consensus::Zxid zxid,
                            uint64_t size_bytes) {
  ++world_.statistics.outcomes["snapshots published"];
  ReportOf(turn, [this, zxid, size_bytes] {
    listener_.SnapshotPublished(zxid, size_bytes);
  });
}

void DiskThreads::Failed(uint64_t turn, const absl::Status& status) {
  ++world_.statistics.outcomes["snapshots failed"];
  ReportOf(turn, [this, status] { listener_.SnapshotFailed(status); });
}

void DiskThreads::Loaded(
    absl::StatusOr<std::unique_ptr<tree::StateMachine>> state) {
  if (state.ok()) ++world_.statistics.outcomes["snapshots installed"];
  // A std::function must be copyable.
  const auto shared = std::make_shared<decltype(state)>(std::move(state));
  listener_.Later(
      0, [this, shared] { listener_.SnapshotLoaded(std::move(*shared)); });
}

}  // namespace quorate::simulation
