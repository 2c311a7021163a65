#include "broker/log/read_plan.h"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "broker/log/partition_log.h"
#include "broker/log/segment.h"
#include "broker/record/record_batch.h"
#include "coord/base/seeded_random.h"
#include "coord/runtime/storage_error.h"
#include "coord/storage/testing/fault_file_system.h"
#include "gtest/gtest.h"
#include "tests/support/test_seed.h"

namespace quorate::broker {
namespace {

class ReadPlanTest : public testing::Test {
 protected:
  ReadPlanTest() {
    EXPECT_TRUE(disk_.CreateDirectory("d").ok());
    log_ = PartitionLog::Create(disk_, "d", "t-0", 7).value();
  }

  // The batch's timestamp is its first offset.
  void Append(int32_t epoch, size_t records = 1, size_t value_bytes = 1) {
    const Record record = {.timestamp_ms = log_->end_offset(),
                           .value = std::string(value_bytes, 'v')};
    std::string batch =
        EncodeBatch({}, std::vector<Record>(records, record)).value();
    ASSERT_TRUE(log_->AppendAsLeader(&batch, epoch).ok());
    log_->FinishSync(log_->BeginSync().value(), absl::OkStatus());
  }
  absl::StatusOr<std::string> Read(const ReadPlan& plan) {
    std::string batches;
    const absl::Status read = CarryOut(plan, disk_, &batches);
    if (!read.ok()) return read;
    return batches;
  }
  // From each offset: up to the end or to `limit`, and one batch or all.
  std::vector<ReadPlan> AllPlans(int64_t limit) const {
    std::vector<ReadPlan> plans;
    for (int64_t at = log_->start_offset(); at < log_->end_offset(); ++at) {
      plans.push_back(log_->PlanRead(at, log_->end_offset(), 1 << 20).value());
      plans.push_back(log_->PlanRead(at, limit, 1).value());
    }
    return plans;
  }
  void ExpectNoFalseAlarm() {
    for (const ReadPlan& plan : AllPlans(log_->end_offset())) {
      EXPECT_NE(Read(plan).value_or(""), "") << Read(plan).status();
    }
  }
  static bool IsDamage(const absl::Status& status) {
    return storage::StorageErrorOf(status).kind ==
           storage::StorageErrorKind::kDamaged;
  }

  const std::string path_ = "d/t-0/" + SegmentName(0);
  storage::FaultFileSystem disk_{1};
  std::unique_ptr<PartitionLog> log_;
};

TEST_F(ReadPlanTest, AfterAnyFlippedBitAReadReturnsTheOriginalOrDamage) {
  SeededRandom random(TestSeed());
  int64_t limit = 0;
  for (const int32_t epoch : {2, 2, 3, 7}) {
    limit = log_->end_offset();
    const uint64_t records = 1 + random.Below(3);
    Append(epoch, records, random.Below(20));
  }
  const std::vector<ReadPlan> plans = AllPlans(limit);
  std::vector<std::string> originals;
  originals.reserve(plans.size());
  for (const ReadPlan& plan : plans) originals.push_back(Read(plan).value());

  const size_t size = disk_.Content(path_).size();
  for (size_t byte = 0; byte < size; ++byte) {
    const int bit = static_cast<int>(random.Below(8));
    SCOPED_TRACE(testing::Message() << "byte " << byte << " bit " << bit);
    disk_.FlipBit(path_, byte, bit);
    int noticed = 0;
    for (size_t i = 0; i < plans.size(); ++i) {
      const absl::StatusOr<std::string> read = Read(plans[i]);
      if (IsDamage(read.status())) {
        ++noticed;
        continue;
      }
      // A read may end before the damage, but it must make progress.
      ASSERT_TRUE(read.ok()) << read.status();
      ASSERT_TRUE(originals[i].starts_with(*read)) << "plan " << i;
      ASSERT_EQ(read->empty(), originals[i].empty()) << "plan " << i;
    }
    ASSERT_GT(noticed, 0);
    disk_.FlipBit(path_, byte, bit);
  }
}

TEST_F(ReadPlanTest, ASizeThatSkipsTheRestOfTheSegmentIsDamage) {
  Append(1, 1, 44);
  Append(1, 1, 44);
  ASSERT_EQ(disk_.Content(path_).size(), 256U);
  disk_.FlipBit(path_, 8, 7);
  EXPECT_TRUE(IsDamage(Read(log_->PlanRead(1, 2, 1).value()).status()));
}

TEST_F(ReadPlanTest, ASearchByTimeAndATruncationNoticeAFlippedOffset) {
  for (int i = 0; i < 3; ++i) Append(1);
  disk_.FlipBit(path_, disk_.Content(path_).size() / 3, 1);
  EXPECT_TRUE(IsDamage(log_->FindByTime(1, 3).status()));
  EXPECT_TRUE(IsDamage(log_->TruncateTo(2)));
}

TEST_F(ReadPlanTest, EpochsStillFitAfterTheLogWasCutOrReset) {
  log_->SetSegmentBytes(3 * kIndexBytes);
  for (int32_t i = 0; i < 20; ++i) Append(i / 3, 2, kIndexBytes / 5);
  ExpectNoFalseAlarm();
  ASSERT_TRUE(log_->TruncateTo(15).ok());
  Append(9);
  ExpectNoFalseAlarm();
  ASSERT_TRUE(log_->ResetTo(100).ok());
  Append(4);
  ExpectNoFalseAlarm();
}

TEST_F(ReadPlanTest, APlanOutlivesATruncationOnlyWithAnotherCountOfCuts) {
  for (int i = 0; i < 3; ++i) Append(1);
  const ReadPlan plan = log_->PlanRead(0, 3, 1 << 20).value();
  ASSERT_TRUE(log_->TruncateTo(1).ok());
  Append(2);
  EXPECT_FALSE(Read(plan).ok());
  EXPECT_NE(log_->cuts(), plan.cuts) << "so the reader plans again";
  ExpectNoFalseAlarm();
}

TEST_F(ReadPlanTest, RetentionDuringAReadIsNoDamage) {
  log_->SetSegmentBytes(200);
  for (const int32_t epoch : {1, 2, 2, 3, 3, 4}) Append(epoch);
  log_->SetHighWatermark(6);
  const ReadPlan dropped = log_->PlanRead(0, 6, 1 << 20).value();
  const ReadPlan kept = log_->PlanRead(2, 6, 1 << 20).value();
  const std::string original = Read(kept).value();
  ASSERT_TRUE(log_->RemoveOld(0, 0, 300).ok());
  ASSERT_EQ(log_->start_offset(), 2);
  EXPECT_TRUE(absl::IsNotFound(Read(dropped).status()));
  EXPECT_EQ(Read(kept).value(), original);
  ExpectNoFalseAlarm();
}

}  // namespace
}  // namespace quorate::broker
