#include "coord/host/disk/disk.h"

#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "coord/base/zxid.h"
#include "coord/host/disk/housekeeping_thread.h"
#include "coord/host/disk/log_thread.h"
#include "coord/host/disk/log_worker.h"
#include "coord/host/disk/snapshot_source.h"
#include "coord/host/disk/snapshot_thread.h"
#include "coord/host/disk/snapshot_worker.h"
#include "coord/host/host.h"
#include "coord/host/timings.h"
#include "coord/replica/output.h"
#include "coord/replica/replica.h"
#include "coord/runtime/logger.h"
#include "coord/runtime/monotonic_clock.h"
#include "coord/runtime/storage_error.h"
#include "coord/storage/member_storage.h"
#include "coord/tree/state_machine.h"

namespace quorate::server {

using replica::Replica;

namespace {

constexpr int64_t kSlowFsyncMs = 500;

}  // namespace

Disk::Disk(storage::MemberStorage& storage, rpc::ReplicaHost& host,
           Timings& timings, Logger& logger,
           const storage::HistoryLimits& history)
    : host_(host),
      logger_(logger),
      history_(history),
      source_(storage,
              [this](consensus::Zxid zxid, const absl::Status& why) {
                SnapshotLost(zxid, why);
              }),
      log_source_(storage),
      housekeeping_(storage,
                    [this](const absl::Status& s) { StorageFailed(s); }),
      log_(storage, *this, timings),
      snapshots_(
          storage, *this, timings,
          {.post_to_log = [this](LogWork work) { PostToLog(std::move(work)); },
           .post_to_housekeeping =
               [this](HousekeepingThread::Work work) {
                 housekeeping_.Post(std::move(work));
               }}) {
  housekeeping_.PrepareSegment();
}

Disk::~Disk() { Stop().IgnoreError(); }

absl::Status Disk::Stop() {
  log_reads_.Stop();
  snapshots_.Stop();
  housekeeping_.Stop();
  return log_.Stop();
}

void Disk::Do(std::vector<replica::Job> jobs) {
  if (jobs.empty()) return;
  const int64_t now_us = MonotonicUs();
  std::vector<LogJob> for_log;
  for (replica::Job& job : jobs) {
    if (auto* write = std::get_if<replica::WriteBatch>(&job)) {
      for_log.push_back({now_us, std::move(*write)});
    } else if (auto* compact = std::get_if<replica::Compact>(&job)) {
      for_log.push_back(MakeJob(std::move(*compact), now_us));
    } else if (auto* load = std::get_if<replica::LoadSnapshot>(&job)) {
      snapshots_.Post({0, *load});
    } else if (auto* old = std::get_if<replica::FreeState>(&job)) {
      snapshots_.Post({0, std::move(*old)});
    } else if (auto* read = std::get_if<consensus::LogRead>(&job)) {
      log_reads_.Run([this, read = *read] { ReadLog(read); });
    } else if (auto* begin = std::get_if<replica::SnapshotBegin>(&job)) {
      snapshots_.Post({++turn_, *begin});
    } else if (auto* piece = std::get_if<replica::SnapshotPiece>(&job)) {
      snapshots_.Post({turn_, std::move(*piece)});
    } else if (auto* finish = std::get_if<replica::SnapshotFinish>(&job)) {
      snapshots_.Post({turn_, std::move(*finish)});
    } else if (auto* abandon = std::get_if<replica::SnapshotAbandon>(&job)) {
      // Answers that are on their way do not count any more.
      snapshots_.Post({turn_++, *abandon});
    }
  }
  if (!for_log.empty()) log_.Post(std::move(for_log));
}

LogJob Disk::MakeJob(replica::Compact compact, int64_t now_us) {
  return {
      now_us,
      [this, compact = std::move(compact)](storage::MemberStorage& storage) {
        absl::StatusOr<std::vector<std::string>> files =
            storage.Compact(compact.zxid, compact.snapshots_in_use);
        if (files.ok()) {
          log_reads_.Run([this] { log_source_.Close(); });
          housekeeping_.Post(
              [this, files = *std::move(files)](storage::MemberStorage& same) {
                source_.Close();  // may wait for a reader
                return same.RemoveFiles(files);
              });
        } else if (storage::StorageErrorOf(files.status()).kind ==
                   storage::StorageErrorKind::kMisuse) {
          // It changed nothing; the next one comes after the next snapshot.
          logger_.Log(LogLevel::kError, "log not compacted",
                      {{"zxid", ToString(compact.zxid)},
                       {"why", std::string(files.status().message())}});
        }
        return files.status();
      }};
}

void Disk::ReadLog(const consensus::LogRead& read) {
  absl::StatusOr<std::vector<consensus::Record>> records =
      log_source_.Read(read);
  if (!records.ok()) {
    logger_.Log(
        absl::IsDataLoss(records.status()) ? LogLevel::kWarn : LogLevel::kInfo,
        "a member needs a snapshot instead of the log",
        {{"member", read.peer.value},
         {"why", std::string(records.status().message())}});
    records.emplace();
  }
  host_.Post([read, records = *std::move(records)](Replica& replica) {
    replica.LogWasRead(read, records);
  });
}

void Disk::PostToLog(LogWork work) {
  std::vector<LogJob> jobs;
  jobs.push_back({MonotonicUs(), std::move(work)});
  log_.Post(std::move(jobs));
}

void Disk::Written(uint64_t id) {
  const auto work = [id](Replica& replica) { replica.Written(id); };
  if (!log_.IsIdle()) return host_.Post(work);
  // On this thread, if it can be: to wake another one takes longer than what
  // there is to do for a lone write.
  host_.Queue({work});
  host_.RunQueued(1);
}

void Disk::StorageFailed(const absl::Status& status) {
  const storage::StorageError error = storage::StorageErrorOf(status);
  logger_.Log(LogLevel::kError, "storage failed",
              {{"why", std::string(status.message())},
               {"kind", Name(error.kind)},
               {"file", error.file},
               {"advice", Advice(error.kind)}});
  host_.Post([status](Replica& replica) { replica.StorageFailed(status); });
}

void Disk::DiskFull(bool full) {
  if (full) {
    logger_.Log(
        LogLevel::kError, "disk full",
        {{"effect",
          "writes are refused; clients move if other members can still write"},
         {"advice", "free disk space; the member resumes automatically"}});
  } else {
    logger_.Log(LogLevel::kInfo, "disk has room again");
  }
  host_.Post([full](Replica& replica) { replica.SetDiskFull(full); });
}

void Disk::ProbeFailed(const absl::Status& why) {
  logger_.Log(LogLevel::kError, "the test of the idle disk failed",
              {{"why", std::string(why.message())},
               {"effect",
                "the disk counts as hung until a write succeeds; the member "
                "stops if it fails to store new data"}});
}

// The tree in memory is whole, so the member goes on and writes another.
void Disk::SnapshotLost(consensus::Zxid zxid, const absl::Status& why) {
  host_.Post([this, zxid, why](Replica& replica) {
    const consensus::CoreState& core = replica.core();
    if (core.snapshot().has_value() && core.snapshot()->zxid == zxid &&
        !core.IsSnapshotLost(zxid)) {
      logger_.Log(LogLevel::kWarn,
                  "the newest snapshot cannot be read; writing another",
                  {{"why", std::string(why.message())}});
    }
    replica.SnapshotLost(zxid);
  });
}

void Disk::SegmentWanted() { housekeeping_.PrepareSegment(); }

void Disk::Fsync(int64_t slowest_ms) {
  if (slowest_ms >= kSlowFsyncMs) {
    logger_.Log(LogLevel::kWarn, "the disk is slow",
                {{"slowest_fsync_ms", slowest_ms}});
  }
  host_.Post(
      [slowest_ms](Replica& replica) { replica.ReportFsync(slowest_ms); });
}

void Disk::PieceWritten(uint64_t turn) {
  host_.Post([this, turn](Replica& replica) {
    if (turn == turn_) replica.SnapshotPieceWritten();
  });
}

void Disk::Published(uint64_t turn, consensus::Zxid zxid, uint64_t size_bytes) {
  if (history_.keep_ms > 0 && size_bytes > history_.max_bytes) {
    logger_.Log(
        LogLevel::kWarn,
        "a snapshot does not fit into the history, so `quorate undo` may reach "
        "back only to the newest one",
        {{"snapshot_bytes", size_bytes},
         {"advice", "set --history-bytes to three times that size or more"}});
  }
  logger_.Log(LogLevel::kInfo, "snapshot taken",
              {{"zxid", ToString(zxid)}, {"bytes", size_bytes}});
  host_.Post([this, turn, zxid, size_bytes](Replica& replica) {
    if (turn == turn_) replica.SnapshotPublished(zxid, size_bytes);
  });
}

void Disk::Failed(uint64_t turn, const absl::Status& status) {
  logger_.Log(LogLevel::kError, "snapshot failed",
              {{"why", std::string(status.message())}});
  host_.Post([this, turn, status](Replica& replica) {
    if (turn == turn_) replica.SnapshotFailed(status);
  });
}

void Disk::Loaded(absl::StatusOr<std::unique_ptr<tree::StateMachine>> state) {
  if (state.ok()) {
    logger_.Log(LogLevel::kInfo, "snapshot loaded");
  } else {
    logger_.Log(LogLevel::kError, "snapshot not loaded",
                {{"why", std::string(state.status().message())}});
  }
  // A std::function must be copyable.
  auto shared =
      std::make_shared<absl::StatusOr<std::unique_ptr<tree::StateMachine>>>(
          std::move(state));
  host_.Post([shared](Replica& replica) {
    replica.SnapshotLoaded(std::move(*shared));
  });
}

}  // namespace quorate::server
