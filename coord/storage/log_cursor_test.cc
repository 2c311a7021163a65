#include "coord/storage/log_cursor.h"

#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "coord/base/bytes.h"
#include "coord/base/status_macros.h"
#include "coord/storage/file_names.h"
#include "coord/storage/history.h"
#include "coord/storage/testing/fault_file_system.h"
#include "coord/storage/write_ahead_log.h"
#include "gtest/gtest.h"

namespace quorate::storage {
namespace {

using consensus::Zxid;

class LogCursorTest : public testing::Test {
 protected:
  void SetUp() override {
    LogOptions options;
    options.segment_bytes = 8192;
    const Owner owner = {.ensemble = {1, 2}, .member = {{3}, {4}}};
    ASSERT_TRUE(disk_.CreateDirectory("d").ok());
    ASSERT_TRUE(WriteAheadLog::Create(disk_, "d", owner, options).ok());
    log_ = WriteAheadLog::Open(disk_, "d", owner, options,
                               ReplayLog(disk_, "d").value())
               .value();
  }

  void Write(const LogChange& change) {
    ASSERT_TRUE(log_->Stage(change).ok());
    ASSERT_TRUE(log_->Sync().ok());
  }

  void Append(consensus::Epoch epoch, uint32_t from, uint32_t to, char mark) {
    for (uint32_t i = from; i <= to; ++i) {
      const std::vector<LogRecord> one = {
          {Zxid(epoch, i), 1, MakeBytes(std::string(1'000, mark))}};
      Write({{}, {}, one});
    }
  }

  // Returns the mark of each record.
  absl::StatusOr<std::string> Read(Zxid after, Zxid last,
                                   uint64_t max_bytes = 1 << 20) {
    ASSIGN_OR_RETURN(
        LogCursor cursor,
        LogCursor::Open(disk_, "d", {after, last, log_->last(), max_bytes}));
    std::string marks;
    while (!cursor.IsAtEnd()) {
      ASSIGN_OR_RETURN(const auto records, cursor.Read(2'000));
      for (const LogRecord& record : records) marks += record.payload->front();
    }
    return marks;
  }

  FaultFileSystem disk_{1};
  std::unique_ptr<WriteAheadLog> log_;
};

TEST_F(LogCursorTest, ReadsAcrossSegmentsAndTheHistory) {
  Append(1, 0, 10, 'a');
  Append(2, 0, 20, 'b');
  ASSERT_TRUE(
      disk_.Rename("d/" + SegmentName(2), "d/" + HistoryName(SegmentName(2), 5))
          .ok());
  EXPECT_EQ(Read(Zxid(1, 2), Zxid(2, 3)).value(), "aaaaaaaabbbb");
  EXPECT_TRUE(
      absl::IsResourceExhausted(Read(Zxid(1, 2), Zxid(2, 3), 5'000).status()));
}

TEST_F(LogCursorTest, NeverReturnsOrContinuesFromWhatWasTruncated) {
  Append(1, 0, 3, 'a');
  Append(1, 4, 20, 'x');
  Write({{}, Zxid(1, 3), {}});
  Append(1, 4, 5, 'b');
  Append(2, 0, 1, 'c');
  EXPECT_EQ(Read(Zxid(1, 1), Zxid(2, 1)).value(), "aabbcc");
  EXPECT_EQ(Read(Zxid(1, 1), Zxid(1, 5)).value(), "aabb");
  for (uint32_t i = 6; i <= 21; ++i) {
    EXPECT_TRUE(absl::IsNotFound(Read(Zxid(1, i), Zxid(2, 1)).status())) << i;
  }
}

TEST_F(LogCursorTest, DoesNotSkipAGap) {
  Append(1, 0, 30, 'a');
  Write({Zxid(1, 50), {}, {}});
  Append(2, 0, 30, 'b');
  EXPECT_TRUE(absl::IsNotFound(Read(Zxid(1, 30), Zxid(2, 1)).status()));
  EXPECT_EQ(Read(Zxid(1, 50), Zxid(2, 1)).value(), "bb");
  const uint64_t newest = SegmentNumbers(disk_.List("d").value()).back();
  ASSERT_TRUE(disk_.Remove("d/" + SegmentName(newest - 2)).ok());
  EXPECT_TRUE(absl::IsNotFound(Read(Zxid(2, 1), Zxid(2, 30)).status()));
}

}  // namespace
}  // namespace quorate::storage
