#include "coord/replica/writes/work_window.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "gtest/gtest.h"

namespace quorate::replica {
namespace {

struct WorkWindowTest : testing::Test {
  bool Offer(int64_t session, size_t work) {
    if (!window.Admit({session, 1}, work)) return false;
    window.Add({1, ++proposed}, work);
    return true;
  }

  WorkWindow window{/*timeout_ms=*/1'000};
  uint32_t proposed = 0;
};

TEST_F(WorkWindowTest, AStreamOfModerateWritesKeepsNoOtherWriteOut) {
  uint32_t applied = 0;
  const auto tick = [&] {
    window.Advance(50);
    window.OnApplied({1, applied = std::min(applied + 20, proposed)});
    for (int64_t session = 1; session <= 100; ++session) Offer(session, 256);
  };
  for (const size_t work : {17, 257, 5'000, 150'000}) {
    for (int i = 0; i < 10; ++i) tick();
    EXPECT_TRUE(Offer(998, 16));
    int ticks = 0;
    for (; ticks < 20 && !Offer(999, work); ++ticks) tick();
    EXPECT_GT(ticks, 0) << work;
    EXPECT_LT(ticks, 20) << work;
  }
}

TEST_F(WorkWindowTest, AWriteThatIsNotSentAgainLosesItsPlace) {
  ASSERT_TRUE(Offer(1, 30'000));
  ASSERT_FALSE(Offer(2, 30'000));
  window.OnApplied({1, proposed});
  window.Advance(1'000);
  EXPECT_FALSE(Offer(3, 100));
  window.Advance(1);
  EXPECT_TRUE(Offer(3, 100));
  EXPECT_TRUE(window.IsOpen());
}

}  // namespace
}  // namespace quorate::replica
