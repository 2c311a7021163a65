#include "tests/faults/run/controller_history.h"

#include <cstdint>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/faults/workloads/broker_monitor.h"

namespace quorate::faults {
namespace {

using ::testing::ElementsAre;
using ::testing::FieldsAre;
using ::testing::IsEmpty;

BrokerMetrics ControllerWithImageOf(int64_t sender, int64_t epoch) {
  return {.is_controller = true,
          .controller_epoch = epoch,
          .controller_id = sender};
}

TEST(ControllerHistoryTest, FollowsAnOldControllerBesideItsSuccessor) {
  ControllerHistory history;
  history.Add(2, ControllerWithImageOf(2, 4), 100);
  history.Add(1, {.controller_epoch = 4, .controller_id = 2}, 110);
  history.Add(1, ControllerWithImageOf(1, 5), 410);
  history.Add(2, ControllerWithImageOf(2, 4), 700);
  history.Add(2, {}, 1'000);
  history.Add(1, ControllerWithImageOf(1, 5), 1'010);
  EXPECT_THAT(history.TakePeriods(), ElementsAre(FieldsAre(100, 4, 2, 700),
                                                 FieldsAre(410, 5, 1, 1'010)));
  history.Add(1, ControllerWithImageOf(1, 5), 1'300);
  EXPECT_THAT(history.TakePeriods(), ElementsAre(FieldsAre(410, 5, 1, 1'300)));
}

TEST(ControllerHistoryTest, TakesTheEpochFromTheControllersOwnImage) {
  ControllerHistory history;
  history.Add(2, ControllerWithImageOf(1, 4), 100);
  history.Add(2, ControllerWithImageOf(2, 5), 400);
  history.Add(2, ControllerWithImageOf(1, 4), 700);
  history.Add(2, ControllerWithImageOf(2, 6), 1'000);
  EXPECT_THAT(
      history.TakePeriods(),
      ElementsAre(FieldsAre(100, 5, 2, 700), FieldsAre(1'000, 6, 2, 1'000)));
}

TEST(ControllerHistoryTest, ShowsAControllerWhoseImageNoBrokerAccepts) {
  ControllerHistory history;
  history.Add(1, ControllerWithImageOf(1, 4), 100);
  history.Add(2, ControllerWithImageOf(1, 4), 110);
  EXPECT_THAT(history.TakePeriods(), ElementsAre(FieldsAre(100, 4, 1, 100),
                                                 FieldsAre(110, 4, 2, 110)));
}

TEST(ControllerHistoryTest, CountsEachRefusalOnceAlsoAcrossARestart) {
  ControllerHistory history;
  history.Add(1, {.refused_commands = 3}, 100);
  history.Add(2, {.refused_commands = 1}, 110);
  history.Add(1, {.refused_commands = 5}, 400);
  EXPECT_THAT(history.TakeRefusals(),
              ElementsAre(FieldsAre(100, 1, 3), FieldsAre(110, 2, 1),
                          FieldsAre(400, 1, 2)));
  history.Add(1, {.refused_commands = 5}, 700);
  EXPECT_THAT(history.TakeRefusals(), IsEmpty());
  history.Add(1, {.refused_commands = 1}, 1'000);
  EXPECT_THAT(history.TakeRefusals(), ElementsAre(FieldsAre(1'000, 1, 1)));
}

}  // namespace
}  // namespace quorate::faults
