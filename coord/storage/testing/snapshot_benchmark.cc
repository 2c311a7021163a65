// Writing a snapshot to the disk, and reading it with all its checksums.
//
//   bazel run //coord/storage/testing:snapshot_benchmark
//
// The file goes to TEST_TMPDIR or TMPDIR. Making its content out of the tree:
// coord/tree:tree_benchmark.

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <memory>
#include <string>
#include <utility>

#include "benchmark/benchmark.h"
#include "coord/base/check.h"
#include "coord/base/zxid.h"
#include "coord/runtime/file_system.h"
#include "coord/runtime/posix_file_system.h"
#include "coord/storage/owner.h"
#include "coord/storage/snapshot_reader.h"
#include "coord/storage/snapshot_store.h"
#include "coord/storage/snapshot_writer.h"

namespace quorate::storage {
namespace {

constexpr size_t kPieceBytes = 64 << 10;
constexpr uint64_t kPieces = 2'000;  // about 130 MB, a million small znodes

class SnapshotBenchmark : public benchmark::Fixture {
 public:
  void SetUp(const benchmark::State&) override {
    std::string pattern =
        (std::filesystem::temp_directory_path() / "snapshot_XXXXXX").string();
    QUORATE_CHECK(::mkdtemp(pattern.data()) != nullptr);
    directory_ = pattern;
    files_ = MakePosixFileSystem();
  }
  void TearDown(const benchmark::State&) override {
    std::filesystem::remove_all(directory_);
  }

 protected:
  std::unique_ptr<SnapshotWriter> Write() {
    const Owner owner{.ensemble = {.high = 1, .low = 2},
                      .member = {.id = {1}, .incarnation = {2}}};
    auto store = SnapshotStore::Open(*files_, directory_, owner, {});
    QUORATE_CHECK(store.ok());
    auto writer = (*store)->Begin(consensus::Zxid(1, 1));
    QUORATE_CHECK(writer.ok());
    const std::string piece(kPieceBytes, 's');
    for (uint64_t i = 0; i < kPieces; ++i) {
      QUORATE_CHECK((*writer)->Append(piece).ok());
    }
    QUORATE_CHECK((*writer)->Finish("meta").ok());
    return *std::move(writer);
  }
  static int64_t Bytes(const benchmark::State& state) {
    return static_cast<int64_t>(state.iterations()) *
           static_cast<int64_t>(kPieces * kPieceBytes);
  }

  std::string directory_;
  std::unique_ptr<FileSystem> files_;
};

// With the sync and the reading back that end it.
BENCHMARK_DEFINE_F(SnapshotBenchmark, Write)(benchmark::State& state) {
  for (auto _ : state) Write();
  state.SetBytesProcessed(Bytes(state));
}
BENCHMARK_REGISTER_F(SnapshotBenchmark, Write)
    ->Unit(benchmark::kMillisecond)
    ->UseRealTime();

BENCHMARK_DEFINE_F(SnapshotBenchmark, Read)(benchmark::State& state) {
  const std::unique_ptr<SnapshotWriter> written = Write();
  for (auto _ : state) {
    auto reader = SnapshotReader::Open(*files_, written->path());
    QUORATE_CHECK(reader.ok());
    for (uint64_t i = 0; i < kPieces; ++i) {
      QUORATE_CHECK((*reader)->Read(i * kPieceBytes, kPieceBytes).ok());
    }
  }
  state.SetBytesProcessed(Bytes(state));
}
BENCHMARK_REGISTER_F(SnapshotBenchmark, Read)
    ->Unit(benchmark::kMillisecond)
    ->UseRealTime();

}  // namespace
}  // namespace quorate::storage
