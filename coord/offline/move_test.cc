#include "coord/offline/move.h"

#include <cerrno>
#include <cstdint>
#include <string>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "coord/base/bytes.h"
#include "coord/base/check.h"
#include "coord/base/zxid.h"
#include "coord/runtime/storage_error.h"
#include "coord/storage/hard_state_file.h"
#include "coord/storage/member_storage.h"
#include "coord/storage/testing/fault_file_system.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace quorate::storage {
namespace {

using testing::HasSubstr;

constexpr EnsembleId kParent = {1, 1};
constexpr EnsembleId kEnsemble = {2, 2};

// A disk with a member in "old" that has been rescued once.
class Site {
 public:
  explicit Site(uint64_t seed) : disk(seed) {
    options_.segment_bytes = 8192;
    QUORATE_CHECK(MemberStorage::Format(disk, "old", {{1}, {2}},
                                        {kParent, "vote"}, options_)
                      .ok());
    QUORATE_CHECK(Use("old"));
    QUORATE_CHECK(MemberStorage::Open(disk, "old", options_)
                      ->storage->Rescue({kEnsemble, "vote"})
                      .ok());
  }

  absl::Status Move(const std::string& from, const std::string& to) {
    return MoveDirectory(
        disk, {.source = from, .target = to, .random_bits = ++attempts_});
  }

  // Returns false if the member cannot start there. Otherwise it must find
  // every record so far, and appends one more.
  bool Use(const std::string& directory) {
    const auto opened = MemberStorage::Open(disk, directory, options_);
    if (!opened.ok()) return false;
    EXPECT_EQ(opened->state.log.size(), records_);
    EXPECT_EQ(opened->state.hard_state.bytes, "vote");
    Batch batch;
    batch.append = {{.zxid = consensus::Zxid(1, ++records_),
                     .kind = 1,
                     .payload = MakeBytes(std::string(3000, 'x'))}};
    EXPECT_TRUE(opened->storage->Write(batch).ok());
    EXPECT_TRUE(opened->storage->Sync().ok());
    return true;
  }

  FaultFileSystem disk;

 private:
  LogOptions options_;
  uint32_t records_ = 0;
  uint64_t attempts_ = 0;
};

TEST(MoveTest, HandsTheIdentityOver) {
  Site site(1);
  ASSERT_EQ(site.Move("old", "new"), absl::OkStatus());
  EXPECT_FALSE(site.Use("old"));
  EXPECT_TRUE(site.Use("new"));
  EXPECT_EQ(ReadHardState(site.disk, "new")->parent, kParent);
  EXPECT_THAT(MemberStorage::Open(site.disk, "old", {}, Copies::kTakenForRescue)
                  .status()
                  .ToString(),
              HasSubstr("was moved"));
  EXPECT_EQ(site.Move("old", "new"), absl::OkStatus());
  EXPECT_THAT(site.Move("old", "other").ToString(), HasSubstr("already moved"));
  EXPECT_EQ(site.Move("new", "other"), absl::OkStatus());
  EXPECT_TRUE(site.Use("other"));
}

TEST(MoveTest, RefusesACopyARunningMemberAndAnOccupiedTarget) {
  Site site(1);
  site.disk.CopyDirectory("old", "copy");
  EXPECT_EQ(StorageErrorOf(site.Move("copy", "new")).kind,
            StorageErrorKind::kCopied);
  EXPECT_THAT(site.Move("old", "copy").ToString(),
              HasSubstr("expected an empty directory"));
  {
    const auto lock = site.disk.Lock("old/lock");
    EXPECT_EQ(StorageErrorOf(site.Move("old", "new")).kind,
              StorageErrorKind::kLocked);
  }
  EXPECT_TRUE(site.Use("old"));
}

// Interrupts a move at `call`. Returns false if it needs fewer calls.
bool InterruptAndResume(uint64_t call, CrashLoss loss, bool crashes) {
  SCOPED_TRACE(absl::StrCat("call ", call, ", loss ", static_cast<int>(loss),
                            crashes ? ", crash" : ", error"));
  Site site(call * 4 + static_cast<uint64_t>(loss));
  EXPECT_TRUE(site.Use("old") && site.Use("old"));  // a second segment
  const uint64_t at = site.disk.calls() + call;
  if (crashes) {
    site.disk.CrashAt(at);
  } else {
    site.disk.FailAt(at, at, EIO);
  }
  const bool is_done = site.Move("old", "new").ok();
  site.disk.Crash(loss);
  const bool old_works = site.Use("old");
  const bool new_works = site.Use("new");
  EXPECT_FALSE(old_works && new_works);
  EXPECT_TRUE(new_works || !is_done);
  EXPECT_EQ(site.Move("old", "new"), absl::OkStatus());
  site.disk.Crash(CrashLoss::kEverything);
  EXPECT_FALSE(site.Use("old"));
  EXPECT_TRUE(site.Use("new"));
  return !is_done;
}

TEST(MoveTest, SurvivesACrashOrAnErrorAtEveryCall) {
  for (const CrashLoss loss : {CrashLoss::kNothing, CrashLoss::kEverything,
                               CrashLoss::kPrefix, CrashLoss::kAnySectors}) {
    for (const bool crashes : {true, false}) {
      uint64_t call = 1;
      while (InterruptAndResume(call, loss, crashes)) ++call;
      EXPECT_GT(call, 40u);
    }
  }
}

TEST(MoveTest, AnAbandonedCopyIsNeverCompleted) {
  for (uint64_t call = 1;; ++call) {
    Site site(call);
    site.disk.CrashAt(site.disk.calls() + call);
    EXPECT_FALSE(site.Move("old", "abandoned").ok());
    site.disk.Crash(CrashLoss::kNothing);
    if (!site.Use("old")) return;  // it got as far as the retirement
    ASSERT_EQ(site.Move("old", "new"), absl::OkStatus());
    EXPECT_FALSE(site.Move("old", "abandoned").ok());
    EXPECT_FALSE(site.Use("abandoned"));
  }
}

}  // namespace
}  // namespace quorate::storage
