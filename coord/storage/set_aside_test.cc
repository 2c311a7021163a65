#include "coord/storage/set_aside.h"

#include <cstdint>
#include <map>
#include <string>

#include "coord/base/bytes.h"
#include "coord/base/seeded_random.h"
#include "coord/runtime/file_system.h"
#include "coord/runtime/storage_error.h"
#include "coord/storage/file_names.h"
#include "coord/storage/member_storage.h"
#include "coord/storage/testing/fault_file_system.h"
#include "gtest/gtest.h"
#include "tests/support/test_seed.h"

namespace quorate::storage {
namespace {

void MakeMemberWithRecords(FaultFileSystem& disk, uint32_t records) {
  LogOptions options;
  options.segment_bytes = 8192;
  ASSERT_TRUE(
      MemberStorage::Format(disk, "d", {{3}, {4}}, {{1, 2}, "state"}, options)
          .ok());
  const auto opened = MemberStorage::Open(disk, "d", options);
  ASSERT_TRUE(opened.ok());
  for (uint32_t i = 1; i <= records; ++i) {
    Batch batch;
    batch.append = {
        {consensus::Zxid(1, i), 1, MakeBytes(std::string(3'000, 'r'))}};
    ASSERT_TRUE(opened->storage->Write(batch).ok());
    ASSERT_TRUE(opened->storage->Sync().ok());
  }
}

TEST(SetAsideTest, KeepsOnlyTheNewestDamagedData) {
  FaultFileSystem disk(1);
  MakeMemberWithRecords(disk, 10);
  ASSERT_TRUE(SetDamagedFilesAside(disk, "d").ok());
  EXPECT_EQ(ReplayLog(disk, "d/damaged").value().records.size(), 10u);
  MakeMemberWithRecords(disk, 1);
  ASSERT_TRUE(SetDamagedFilesAside(disk, "d").ok());
  EXPECT_EQ(ReplayLog(disk, "d/damaged").value().records.size(), 1u);
}

TEST(SetAsideTest, ACrashNeverLeavesAMemberWithPartOfItsLog) {
  for (uint64_t step = 1;; ++step) {
    FaultFileSystem disk(step);
    MakeMemberWithRecords(disk, 6);
    disk.CrashAt(disk.calls() + step);
    if (SetDamagedFilesAside(disk, "d").ok()) break;
    disk.Crash(CrashLoss::kEverything);
    const auto opened = MemberStorage::Open(disk, "d", {.segment_bytes = 8192});
    const StorageErrorKind kind = StorageErrorOf(opened.status()).kind;
    EXPECT_TRUE(opened.ok() ? opened->state.log.size() == 6
                            : kind == StorageErrorKind::kDamaged ||
                                  kind == StorageErrorKind::kUnused)
        << step << ": " << opened.status();
  }
}

TEST(SetAsideTest, AFinishedMoveIsNotResumedAfterAPowerCut) {
  FaultFileSystem disk(1);
  MakeMemberWithRecords(disk, 10);
  ASSERT_TRUE(SetDamagedFilesAside(disk, "d").ok());
  disk.Crash(CrashLoss::kEverything);
  MakeMemberWithRecords(disk, 1);
  // Without its hard state, this data looks like the rest of a move.
  ASSERT_TRUE(disk.Remove("d/state").ok());
  ASSERT_TRUE(SetDamagedFilesAside(disk, "d").ok());
  const auto log = ReplayLog(disk, "d/damaged");
  ASSERT_TRUE(log.ok()) << log.status();
  EXPECT_EQ(log->records.size(), 1u);
}

using ContentByName = std::map<std::string, std::string>;

void PutFiles(FaultFileSystem& disk, const std::string& directory,
              const ContentByName& files) {
  ASSERT_TRUE(disk.CreateDirectory(directory).ok());
  for (const auto& [name, content] : files) {
    disk.SetContent(JoinPath(directory, name), content);
  }
}

ContentByName MemberDataIn(FaultFileSystem& disk,
                           const std::string& directory) {
  ContentByName files;
  const auto names = disk.List(directory);
  for (const std::string& name : names.value()) {
    if (IsMemberData(name))
      files[name] = disk.Content(JoinPath(directory, name));
  }
  return files;
}

// Like a starting member, it moves nothing if no data is left. Returns false if
// the move ended before `call`.
bool InterruptMove(FaultFileSystem& disk, uint64_t call, CrashLoss loss) {
  if (!MemberDataIn(disk, "d").empty()) {
    disk.CrashAt(disk.calls() + call);
    SetDamagedFilesAside(disk, "d").IgnoreError();
  }
  const bool has_crashed = disk.crashed();
  disk.Crash(loss);
  return has_crashed;
}

// The process dies at any call of a move, and the power fails at any call of
// the next attempt. The third attempt must leave exactly `data` set aside.
void ExpectMoveSurvivesTwoCrashes(const ContentByName& data, uint64_t seed) {
  const ContentByName older = {{SegmentName(9), "older"}};
  bool has_died = true;
  for (uint64_t death = 1; has_died; ++death) {
    bool has_lost_power = true;
    for (uint64_t cut = 1; has_lost_power; ++cut) {
      FaultFileSystem disk(seed);
      PutFiles(disk, "d", data);
      PutFiles(disk, "d/damaged", older);
      has_died = InterruptMove(disk, death, CrashLoss::kNothing);
      has_lost_power = InterruptMove(disk, cut, CrashLoss::kAnySectors);
      if (!MemberDataIn(disk, "d").empty()) {
        ASSERT_TRUE(SetDamagedFilesAside(disk, "d").ok());
      }
      ASSERT_EQ(MemberDataIn(disk, "d/damaged"), data)
          << "calls " << death << " and " << cut;
    }
  }
}

TEST(SetAsideTest, AnInterruptedMoveKeepsAllNewFilesAndNoOlderOnes) {
  SeededRandom random(TestSeed());
  for (int round = 0; round < 32 && !HasFailure(); ++round) {
    ExpectMoveSurvivesTwoCrashes({{"state", "a"}, {SegmentName(1), "b"}},
                                 random.Next());
    ExpectMoveSurvivesTwoCrashes({{SegmentName(1), "a"}, {SegmentName(2), "b"}},
                                 random.Next());
  }
}

}  // namespace
}  // namespace quorate::storage
