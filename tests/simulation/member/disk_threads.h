// DiskThreads: runs the real LogWorker and SnapshotWorker of one process on a
// simulated disk. It replaces the threads of coord/host/disk/disk.h, and
// adds only their timing. The power may go at any call of the disk.

#ifndef QUORATE_TESTS_SIMULATION_MEMBER_DISK_THREADS_H_
#define QUORATE_TESTS_SIMULATION_MEMBER_DISK_THREADS_H_

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "coord/base/zxid.h"
#include "coord/host/disk/log_source.h"
#include "coord/host/disk/log_worker.h"
#include "coord/host/disk/snapshot_worker.h"
#include "coord/host/timings.h"
#include "coord/replica/output.h"
#include "coord/storage/member_storage.h"
#include "coord/storage/testing/fault_file_system.h"
#include "coord/tree/state_machine.h"
#include "tests/simulation/common/event_queue.h"
#include "tests/simulation/member/world.h"

namespace quorate::simulation {

struct DiskTimes {
  Micros min_sync = 200;
  Micros max_sync = 3'000;
  int slowness = 1;  // everything takes so many times as long
  // While these are set, no such call returns.
  bool writes_hang = false;
  bool reads_hang = false;
};

// What the threads report to their process.
class DiskListener {
 public:
  virtual ~DiskListener() = default;
  // Runs `action` after `delay` unless the process has ended by then.
  virtual void Later(Micros delay, std::function<void()> action) = 0;
  virtual void Written(uint64_t id) = 0;
  virtual void DiskFull(bool full) = 0;
  virtual void StorageFailed(const absl::Status& status) = 0;
  virtual void SnapshotPieceWritten() = 0;
  virtual void SnapshotPublished(consensus::Zxid zxid, uint64_t size) = 0;
  virtual void SnapshotFailed(const absl::Status& status) = 0;
  virtual void SnapshotLoaded(
      absl::StatusOr<std::unique_ptr<tree::StateMachine>> state) = 0;
  virtual void LogWasRead(const consensus::LogRead& read,
                          std::vector<consensus::Record> records) = 0;
  // The disk has lost its power. The threads do nothing any more.
  virtual void PowerLost() = 0;
};

class DiskThreads final : private server::LogReport,
                          private server::SnapshotReport {
 public:
  // All arguments must outlive it.
  DiskThreads(EnsembleWorld& world, storage::FaultFileSystem& disk,
              storage::MemberStorage& storage, const DiskTimes& times,
              DiskListener& listener);

  void Add(replica::Job job);

 private:
  // The first task is running.
  using Tasks = std::deque<std::function<void()>>;

  Micros Duration();
  // Runs `action` after `delay`, or later once `hangs` is false.
  void Complete(Micros delay, const bool& hangs, std::function<void()> action);
  bool HasPower();
  void Post(Tasks& thread, std::function<void()> task);
  void RunFirst(Tasks& thread);
  void PostToSnapshots(server::SnapshotJob job);
  void PostToHousekeeping(server::LogWork work);
  void PostToLog(server::LogJob job);
  void StartLog();
  void ReadLog(const consensus::LogRead& read);
  absl::Status Compact(const replica::Compact& compact);
  // Calls `report` soon, unless the snapshot of `turn` was abandoned by then.
  void ReportOf(uint64_t turn, std::function<void()> report);

  void Written(uint64_t id) override;
  void StorageFailed(const absl::Status& status) override;
  void DiskFull(bool full) override;
  void Fsync(int64_t /*slowest_ms*/) override {}  // see WholeMember::NoteSync
  void SegmentWanted() override;
  void PieceWritten(uint64_t turn) override;
  void Published(uint64_t turn, consensus::Zxid zxid,
                 uint64_t size_bytes) override;
  void Failed(uint64_t turn, const absl::Status& status) override;
  void Loaded(
      absl::StatusOr<std::unique_ptr<tree::StateMachine>> state) override;

  EnsembleWorld& world_;
  storage::FaultFileSystem& disk_;
  storage::MemberStorage& storage_;
  const DiskTimes& times_;
  DiskListener& listener_;

  server::Timings timings_;
  server::LogWorker log_;
  server::SnapshotWorker snapshots_;
  server::LogSource log_source_{storage_};
  Tasks read_tasks_;
  std::vector<server::LogJob> log_jobs_;
  bool log_is_busy_ = false;
  Tasks snapshot_tasks_;
  Tasks housekeeping_tasks_;
  uint64_t turn_ = 0;
};

}  // namespace quorate::simulation

#endif  // QUORATE_TESTS_SIMULATION_MEMBER_DISK_THREADS_H_
