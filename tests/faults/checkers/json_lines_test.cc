#include "tests/faults/checkers/json_lines.h"

#include <algorithm>
#include <string>

#include "gtest/gtest.h"
#include "tests/faults/checkers/broker_log.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/ephemerals.h"
#include "tests/faults/checkers/fenced_lock.h"
#include "tests/faults/checkers/membership.h"
#include "tests/faults/checkers/registers.h"
#include "tests/faults/checkers/sequential_names.h"
#include "tests/faults/checkers/watches.h"

namespace quorate::faults {
namespace {

TEST(JsonLinesTest, KeepsEveryField) {
  EXPECT_EQ(ToJson(RegisterHistory{{{.call = {3, 17, 19, Outcome::kFailed, 2},
                                     .path = "/k",
                                     .action = RegisterAction::kSet,
                                     .expected_version = 4,
                                     .value = "a\n",
                                     .answer = RegisterAnswer::kBadVersion,
                                     .version = 5}}}),
            R"({"operation":{"action":"set","answer":"BadVersion","call":)"
            R"({"called":17,"client":3,"member":2,)"
            R"("outcome":"failed","returned":19},)"
            R"("expected_version":4,"path":"/k","value":"a\n","version":5}})"
            "\n");
}

TEST(JsonLinesTest, KeepsEveryList) {
  const auto lines = [](const auto& history) {
    return std::ranges::count(ToJson(history), '\n');
  };
  EXPECT_EQ(lines(SequentialHistory{{{}}, {{.names = {"a", "b"}}}}), 2);
  EXPECT_EQ(lines(EphemeralHistory{{{}}, {{}}, {{}}}), 3);
  EXPECT_EQ(lines(LockHistory{{{}}, {{}, {}}}), 3);
  EXPECT_EQ(lines(WatchHistory{{{}}, {{}}, {{}}}), 3);
  EXPECT_EQ(lines(BrokerHistory{{{}}, {{}}, {{}}, {{}}}), 4);
  EXPECT_EQ(lines(MembershipHistory{{{.voters = {1, 2}}}, {{}}, {{}}}), 3);
}

}  // namespace
}  // namespace quorate::faults
