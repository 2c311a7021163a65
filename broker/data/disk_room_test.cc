#include "broker/data/disk_room.h"

#include <cerrno>
#include <string>

#include "absl/status/status.h"
#include "broker/error/broker_error.h"
#include "coord/runtime/storage_error.h"
#include "coord/storage/testing/fault_file_system.h"
#include "gtest/gtest.h"

namespace quorate::broker {
namespace {

TEST(DiskRoom, IsFullFromARefusalUntilThereIsEnoughRoom) {
  storage::FaultFileSystem files{1};
  DiskRoom room;
  files.SetCapacity(DiskRoom::kEnoughBytes - 1);
  EXPECT_FALSE(room.Look(files, "d")) << "nothing was refused";
  room.Failed(absl::OkStatus());
  room.Failed(storage::SystemError("open", "f", EMFILE));
  EXPECT_FALSE(room.Look(files, "d"));

  room.Failed(storage::SystemError("write", "f", ENOSPC));
  EXPECT_TRUE(room.Look(files, "d"));
  EXPECT_TRUE(room.Look(files, "d")) << "a little room is soon gone";
  files.SetCapacity(DiskRoom::kEnoughBytes);
  // Such as by a quota, of which the free room does not tell.
  room.Failed(BrokerError(ErrorKind::kDiskFull, "no room"));
  EXPECT_TRUE(room.Look(files, "d"));
  EXPECT_FALSE(room.Look(files, "d"));
}

}  // namespace
}  // namespace quorate::broker
