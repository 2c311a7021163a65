#include "tests/faults/checkers/promptness.h"

#include <vector>

#include "gtest/gtest.h"

namespace quorate::faults {
namespace {

TEST(PromptnessTest, OnlyUnrestExcusesALongWait) {
  const std::vector<Call> calls = {{.called = 100, .returned = 200}};
  EXPECT_TRUE(CheckPromptness(calls, {}, 100).ok());
  EXPECT_FALSE(CheckPromptness(calls, {}, 50).ok());
  EXPECT_TRUE(CheckPromptness(calls, {{140, 145}}, 50).ok());
  EXPECT_FALSE(CheckPromptness(calls, {{0, 99}, {151, 300}}, 50).ok());
}

}  // namespace
}  // namespace quorate::faults
