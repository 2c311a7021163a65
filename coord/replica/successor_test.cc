#include "coord/replica/successor.h"

#include <string>

#include "coord/base/ids.h"
#include "coord/consensus/log/durable_state.h"
#include "coord/replica/record_codec.h"
#include "coord/replica/recovery.h"
#include "coord/storage/member_storage.h"
#include "coord/storage/testing/fault_file_system.h"
#include "gtest/gtest.h"

namespace quorate::replica {
namespace {

using storage::FaultFileSystem;
using storage::MemberStorage;

constexpr char kDirectory[] = "member";
constexpr MemberKey kOld = {{2}, {7}};
constexpr MemberKey kNew = {{10'000'002}, {8}};

storage::LogOptions SmallLog() {
  storage::LogOptions options;
  options.segment_bytes = 64 << 10;
  return options;
}

// Leaves a member that was removed and shut down.
void MakeOldMember(FaultFileSystem& disk) {
  ASSERT_TRUE(FormatMember(disk, kDirectory, kOld, SmallLog()).ok());
  const auto opened = MemberStorage::Open(disk, kDirectory, SmallLog());
  ASSERT_TRUE(opened.ok()) << opened.status();
  consensus::HardState state;
  state.member = kOld.id;
  state.incarnation = kOld.incarnation;
  state.removed = true;
  storage::Batch batch;
  batch.hard_state = {EnsembleId{1, 1}, EncodeHardState(state)};
  ASSERT_TRUE(opened->storage->Write(batch).ok());
  ASSERT_TRUE(opened->storage->Settle().ok());
}

TEST(SuccessorTest, LeavesMarksAndEarlierDataWhereTheyAre) {
  FaultFileSystem disk(1);
  MakeOldMember(disk);
  const std::string mark = "member/imported-from-zookeeper-5";
  ASSERT_TRUE(disk.Open(mark, storage::OpenMode::kCreate).ok());
  ASSERT_TRUE(disk.CreateDirectory("member/removed-1-1").ok());
  ASSERT_TRUE(FormatSuccessor(disk, kDirectory, kNew, SmallLog()).ok());
  EXPECT_TRUE(disk.Open(mark, storage::OpenMode::kRead).ok());
  EXPECT_TRUE(disk.List("member/removed-1-1").ok());
}

}  // namespace
}  // namespace quorate::replica
