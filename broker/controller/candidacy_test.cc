#include "broker/controller/candidacy.h"

#include "absl/synchronization/notification.h"
#include "broker/controller/testing/test_office.h"
#include "gtest/gtest.h"

namespace quorate::broker {
namespace {

TEST(CandidacyTest, WatchesUntilTheOfficeIsFree) {
  TestOffice office;
  absl::Notification changed;
  const auto session = office.ensemble.Open();
  Candidacy candidacy(2, *session, nullptr);
  ASSERT_TRUE(candidacy
                  .Watch([&] {
                    if (!changed.HasBeenNotified()) changed.Notify();
                  })
                  .ok());
  EXPECT_FALSE(candidacy.Stand(0).value().has_value());
  EXPECT_EQ(candidacy.state(), Candidacy::State::kWatching);

  ASSERT_TRUE(office.writer.StepDown("test").ok());
  changed.WaitForNotification();
  candidacy.OfficeChanged();
  EXPECT_EQ(candidacy.WaitMs(), 0);
  EXPECT_TRUE(candidacy.Stand(0).value().has_value());
  EXPECT_EQ(candidacy.state(), Candidacy::State::kInOffice);

  candidacy.StandAfter(600'000);
  candidacy.OfficeChanged();
  EXPECT_GT(candidacy.WaitMs(), 0) << "an event must not shorten the pause";
}

TEST(CandidacyTest, KeepsStandingAgainstAnIsolatedController) {
  TestOffice office;
  ASSERT_TRUE(office.store.SetIsolated(true).ok());
  const auto session = office.ensemble.Open();
  size_t reachable = 0;
  Candidacy candidacy(2, *session, [&](const auto&) { return reachable; });
  EXPECT_FALSE(candidacy.Stand(0).value().has_value());
  EXPECT_EQ(candidacy.state(), Candidacy::State::kStanding);
  reachable = 1;
  EXPECT_TRUE(candidacy.Stand(0).value().has_value());
}

TEST(CandidacyTest, TakesNoOfficeWhileItsDiskIsStalled) {
  TestOffice office;
  ASSERT_TRUE(office.store.SetIsolated(true).ok());
  const auto session = office.ensemble.Open();
  Candidacy candidacy(2, *session, [](const auto&) { return 1; });
  EXPECT_FALSE(candidacy.Stand(0, /*is_disk_stalled=*/true).value());
  ASSERT_TRUE(office.writer.StepDown("test").ok());
  EXPECT_FALSE(candidacy.Stand(0, /*is_disk_stalled=*/true).value());
  EXPECT_EQ(candidacy.state(), Candidacy::State::kStanding);
  EXPECT_TRUE(candidacy.Stand(0, /*is_disk_stalled=*/false).value());
}

TEST(CandidacyTest, ResumesItsOwnOfficeAlthoughItsDiskIsStalled) {
  TestOffice office;
  Candidacy candidacy(1, *office.session, nullptr);
  EXPECT_TRUE(candidacy.Stand(0, /*is_disk_stalled=*/true).value());
}

}  // namespace
}  // namespace quorate::broker
