#include "coord/runtime/units.h"

#include <cstdint>

#include "absl/time/time.h"
#include "gtest/gtest.h"

namespace quorate {
namespace {

TEST(UnitsTest, Times) {
  EXPECT_EQ(ParseTime("2"), absl::Seconds(2));
  EXPECT_EQ(ParseTime("300ms"), absl::Milliseconds(300));
  EXPECT_EQ(ParseTime("1h30m"), absl::Minutes(90));
  EXPECT_EQ(ParseTime("0s"), absl::ZeroDuration());
  EXPECT_EQ(ParseTime("7d"), absl::Hours(168));
  EXPECT_EQ(ParseTime("1.5 days"), absl::Hours(36));
  EXPECT_EQ(ParseTime("1w 1min"), absl::Hours(168) + absl::Minutes(1));
  for (const char* bad : {"", "-1", "-1s", "1x", "inf", "nan", "1e300", "s",
                          "1h30", "1M", "1,5s", "1.2.3s", "99999w"}) {
    EXPECT_FALSE(ParseTime(bad)) << bad;
  }
}

TEST(UnitsTest, Sizes) {
  for (const char* text : {"67108864", "64MiB", "64.0 MiB", "64Mi", "64m"}) {
    EXPECT_EQ(ParseQuantity(text, Unit::kBytes), 64 << 20) << text;
  }
  EXPECT_EQ(ParseQuantity("1 GB", Unit::kBytes), 1'000'000'000);
  EXPECT_EQ(ParseQuantity("512 B", Unit::kBytes), 512);
  EXPECT_EQ(ParseQuantity("2TiB", Unit::kBytes), int64_t{2} << 40);
  for (const char* bad : {"", "1.5", "-1k", "MiB", "1,5 GB", "1 Gbit", "10s",
                          "99999999TiB", "9223372036854775808"}) {
    EXPECT_FALSE(ParseQuantity(bad, Unit::kBytes)) << bad;
  }
}

TEST(UnitsTest, ANumberHasTheUnitOfItsName) {
  EXPECT_EQ(ParseQuantity("250", UnitOfName("--election-ms")), 250);
  EXPECT_EQ(ParseQuantity("10m", UnitOfName("dead_ms")), 600'000);
  EXPECT_EQ(ParseQuantity("0.3s", UnitOfName("dead_ms")), 300);
  EXPECT_EQ(ParseQuantity("10m", UnitOfName("max_lag_bytes")), 10 << 20);
  EXPECT_FALSE(ParseQuantity("10m", UnitOfName("--items")));
  EXPECT_FALSE(ParseQuantity("1.5", Unit::kMilliseconds));
  EXPECT_FALSE(ParseQuantity("10us", Unit::kMilliseconds));
}

}  // namespace
}  // namespace quorate
