#include "tests/faults/preload/control.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

#include <cerrno>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/memory/memory.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "coord/runtime/storage_error.h"
#include "tests/faults/preload/control_block.h"
#include "tests/faults/preload/lose_unsynced.h"

namespace quorate::faults {
namespace {

int64_t MonotonicNanoseconds() {
  timespec now = {};
  clock_gettime(CLOCK_MONOTONIC, &now);
  return int64_t{now.tv_sec} * 1'000'000'000 + now.tv_nsec;
}

void Fail(Failure& failure, int error, int64_t count) {
  failure.error = error;
  failure.remaining = count;
}

}  // namespace

absl::StatusOr<std::unique_ptr<Control>> Control::Make(std::string path) {
  const absl::Status forgotten = ForgetUnsynced(path);
  if (!forgotten.ok()) return forgotten;
  // A new file: a process that still has the old one mapped keeps that.
  if (unlink(path.c_str()) != 0 && errno != ENOENT) {
    return storage::SystemError("unlink", path, errno);
  }
  const int fd =
      open(path.c_str(), O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
  if (fd < 0) return storage::SystemError("open", path, errno);
  void* memory = MAP_FAILED;
  if (ftruncate(fd, sizeof(ControlBlock)) == 0) {
    memory = mmap(nullptr, sizeof(ControlBlock), PROT_READ | PROT_WRITE,
                  MAP_SHARED, fd, 0);
  }
  const int error = errno;
  close(fd);
  if (memory == MAP_FAILED) return storage::SystemError("mmap", path, error);
  ControlBlock* const block = static_cast<ControlBlock*>(memory);
  block->magic = ControlBlock::kMagic;
  return absl::WrapUnique(new Control(std::move(path), block));
}

Control::Control(std::string path, ControlBlock* block)
    : path_(std::move(path)), block_(block) {}

Control::~Control() { munmap(block_, sizeof(ControlBlock)); }

std::vector<std::string> Control::Environment(
    const FaultyProcess& process) const {
  std::vector<std::string> variables = {
      absl::StrCat("LD_PRELOAD=", process.library),
      absl::StrCat(kControlVariable, "=", path_),
      absl::StrCat(kDirectoryVariable, "=", process.directory),
  };
  if (!process.source_address.empty()) {
    variables.push_back(
        absl::StrCat(kSourceVariable, "=", process.source_address));
  }
  return variables;
}

bool Control::IsLoaded() const { return block_->loaded != 0; }

void Control::ForgetLoad() { block_->loaded = 0; }

void Control::SetSyncDelay(absl::Duration delay) {
  block_->sync_delay_us = absl::ToInt64Microseconds(delay);
}

void Control::FailSyncs(int error, int64_t count) {
  Fail(block_->syncs, error, count);
}

void Control::FailWrites(int error, int64_t count) {
  Fail(block_->writes, error, count);
}

void Control::SetDiskFull(bool is_full) { block_->disk_full = is_full ? 1 : 0; }

void Control::SetClockOffset(absl::Duration offset) {
  const ClockError& now = block_->clocks[block_->clock_version % 2];
  SetClock(absl::ToInt64Nanoseconds(offset), now.drift_ppb);
}

void Control::SetClockDrift(absl::Duration per_second) {
  const ClockError& now = block_->clocks[block_->clock_version % 2];
  // What it has gained so far stays.
  const double seconds =
      static_cast<double>(MonotonicNanoseconds() - now.since_ns) / 1e9;
  const auto gained =
      static_cast<int64_t>(static_cast<double>(now.drift_ppb) * seconds);
  SetClock(now.offset_ns + gained, absl::ToInt64Nanoseconds(per_second));
}

void Control::SetClock(int64_t offset_ns, int64_t drift_ppb) {
  const uint64_t version = block_->clock_version + 1;
  ClockError& next = block_->clocks[version % 2];
  next.offset_ns = offset_ns;
  next.drift_ppb = drift_ppb;
  next.since_ns = MonotonicNanoseconds();
  block_->clock_version = version;
}

void Control::Heal() {
  SetSyncDelay(absl::ZeroDuration());
  FailSyncs(0, 0);
  FailWrites(0, 0);
  SetDiskFull(false);
  SetClock(0, 0);
}

absl::StatusOr<Loss> Control::LoseUnsynced(uint64_t seed) {
  return faults::LoseUnsynced(path_, seed);
}

Struck Control::struck() const {
  const StruckCounts& counts = block_->struck;
  return {.syncs_delayed = counts.syncs_delayed,
          .syncs_failed = counts.syncs_failed,
          .writes_failed = counts.writes_failed,
          .refused_for_space = counts.refused_for_space};
}

}  // namespace quorate::faults
