#include "broker/server/pin_saver.h"

#include <cstdint>
#include <vector>

#include "absl/synchronization/notification.h"
#include "coord/client/session.h"
#include "coord/runtime/monotonic_clock.h"
#include "gtest/gtest.h"

namespace quorate::broker {
namespace {

// The first write hangs until the test heals the disk.
class PinSaverTest : public testing::Test {
 protected:
  void Write(const client::Pin& pin) {
    if (!write_has_begun_.HasBeenNotified()) write_has_begun_.Notify();
    disk_is_healed_.WaitForNotification();
    written_.push_back(pin.highest_zxid);
  }

  absl::Notification write_has_begun_;
  absl::Notification disk_is_healed_;
  std::vector<uint64_t> written_;
  PinSaver saver_{[this](const client::Pin& pin) { Write(pin); }};
};

TEST_F(PinSaverTest, KeepsOnlyTheNewestPinWhileAWriteHangs) {
  saver_.Save({"ensemble", 1});
  write_has_begun_.WaitForNotification();
  saver_.Save({"ensemble", 2});
  saver_.Save({"ensemble", 3});
  disk_is_healed_.Notify();
  saver_.Stop();
  EXPECT_EQ(written_, std::vector<uint64_t>({1, 3}));
}

TEST_F(PinSaverTest, WritesTheLastPinOnceWhenItStops) {
  disk_is_healed_.Notify();
  saver_.Save({"ensemble", 1});
  saver_.Stop();
  EXPECT_EQ(written_, std::vector<uint64_t>({1}));
  saver_.Stop();
  EXPECT_EQ(written_, std::vector<uint64_t>({1}));
}

TEST_F(PinSaverTest, AwaitsTheRunningAndThePendingWrite) {
  saver_.AwaitSaved();
  saver_.Save({"ensemble", 1});
  write_has_begun_.WaitForNotification();
  saver_.Save({"ensemble", 2});
  disk_is_healed_.Notify();
  saver_.AwaitSaved();
  EXPECT_EQ(written_, std::vector<uint64_t>({1, 2}));
}

TEST_F(PinSaverTest, IsStalledOnlyDuringALongWrite) {
  const int64_t before_ms = MonotonicMs();
  EXPECT_FALSE(saver_.IsStalled(before_ms + PinSaver::kStallMs));
  saver_.Save({"ensemble", 1});
  write_has_begun_.WaitForNotification();
  EXPECT_FALSE(saver_.IsStalled(before_ms + PinSaver::kStallMs - 1));
  EXPECT_TRUE(saver_.IsStalled(MonotonicMs() + PinSaver::kStallMs));
  disk_is_healed_.Notify();
  saver_.Stop();
  EXPECT_FALSE(saver_.IsStalled(MonotonicMs() + PinSaver::kStallMs));
}

}  // namespace
}  // namespace quorate::broker
