// The member's log, snapshot files and the broker's log, on real files in
// TMPDIR. The CPU time includes the kernel's, but not the wait for the disk.

#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "benchmark/benchmark.h"
#include "broker/log/partition_log.h"
#include "broker/log/read_plan.h"
#include "broker/record/record_batch.h"
#include "coord/base/bytes.h"
#include "coord/base/check.h"
#include "coord/base/zxid.h"
#include "coord/runtime/file_system.h"
#include "coord/runtime/posix_file_system.h"
#include "coord/storage/log_record.h"
#include "coord/storage/log_replay.h"
#include "coord/storage/owner.h"
#include "coord/storage/snapshot_store.h"
#include "coord/storage/write_ahead_log.h"

namespace quorate::storage {
namespace {

constexpr Owner kOwner{.ensemble = {.high = 1, .low = 2},
                       .member = {.id = {1}, .incarnation = {2}}};

struct ScratchDisk {
  ScratchDisk() { QUORATE_CHECK(mkdtemp(path.data()) != nullptr); }
  ~ScratchDisk() { std::filesystem::remove_all(path); }

  std::string path = std::filesystem::temp_directory_path() / "quorate.XXXXXX";
  const std::unique_ptr<FileSystem> files = MakePosixFileSystem();
};

// Makes a group of records of 100 bytes durable.
void LogAppend(benchmark::State& state) {
  const ScratchDisk disk;
  const LogOptions options = {.segment_bytes = 16 << 20};
  QUORATE_CHECK(
      WriteAheadLog::Create(*disk.files, disk.path, kOwner, options).ok());
  const auto log =
      WriteAheadLog::Open(*disk.files, disk.path, kOwner, options,
                          ReplayLog(*disk.files, disk.path).value())
          .value();
  std::vector<LogRecord> records(
      state.range(0),
      {.zxid = {}, .kind = 1, .payload = MakeBytes(std::string(100, 'x'))});
  consensus::Zxid last;
  while (state.KeepRunningBatch(state.range(0))) {
    if (!log->spare().IsPrepared()) {
      // A member does this on another thread.
      state.PauseTiming();
      QUORATE_CHECK(log->spare().Prepare(options.segment_bytes).ok());
      const std::vector<std::string> old = log->GiveUp(last).value();
      for (const std::string& file : old) {
        QUORATE_CHECK(disk.files->Remove(file).ok());
      }
      state.ResumeTiming();
    }
    for (LogRecord& record : records) record.zxid = last = last.Next();
    LogChange change;
    change.append = records;
    QUORATE_CHECK(log->Stage(change).ok());
    QUORATE_CHECK(log->Sync().ok());
  }
}
BENCHMARK(LogAppend)->ArgName("group")->Arg(1)->Arg(64);

// Writes, syncs and verifies a snapshot file. An iteration is one MiB.
void SnapshotFile(benchmark::State& state) {
  constexpr int kMebibytes = 16;
  const ScratchDisk disk;
  const auto store =
      SnapshotStore::Open(*disk.files, disk.path, kOwner, {}).value();
  const std::string piece(1 << 20, 'x');
  while (state.KeepRunningBatch(kMebibytes)) {
    const auto writer = store->Begin(consensus::Zxid(1, 1)).value();
    for (int i = 0; i < kMebibytes; ++i) {
      QUORATE_CHECK(writer->Append(piece).ok());
    }
    QUORATE_CHECK(writer->Finish("meta").ok());
    QUORATE_CHECK(disk.files->Remove(writer->path()).ok());
  }
}
BENCHMARK(SnapshotFile);

// Verifies a batch of records of 100 bytes, makes it durable and fetches it.
void BrokerLog(benchmark::State& state) {
  constexpr int kRecords = 64;
  const ScratchDisk disk;
  const auto log =
      broker::PartitionLog::Create(*disk.files, disk.path, "topic-0", 1)
          .value();
  const std::vector<broker::Record> records(kRecords,
                                            {.value = std::string(100, 'x')});
  std::string batch = broker::EncodeBatch({}, records).value();
  while (state.KeepRunningBatch(kRecords)) {
    const int64_t offset = log->end_offset();
    QUORATE_CHECK(broker::VerifyBatch(batch).ok());
    QUORATE_CHECK(log->AppendAsLeader(&batch, 1).ok());
    const broker::PartitionLog::SyncPoint point = log->BeginSync().value();
    log->FinishSync(point, point.file->SyncData());
    const broker::ReadPlan plan =
        log->PlanRead(offset, log->durable_end(), batch.size()).value();
    std::string fetched;
    QUORATE_CHECK(broker::CarryOut(plan, *disk.files, &fetched).ok());
    QUORATE_CHECK(fetched == batch);
  }
}
BENCHMARK(BrokerLog);

}  // namespace
}  // namespace quorate::storage
