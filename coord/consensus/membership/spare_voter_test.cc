#include "coord/consensus/membership/spare_voter.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace quorate::consensus {
namespace {

TEST(SpareVoterTest, RefusesOnlyWhatCostsTheToleranceOfACrash) {
  // One letter for each voter, from id 1 on: u is up and d is down. A voter
  // with a capital letter leaves.
  const struct {
    std::string voters;
    int64_t promotions;
    std::string refusal;  // empty if the change may be made
  } cases[] = {
      {"uuU", 0, "2 of 3 voters"},
      {"uUU", 0, "1 of 3 voters.*lost disk"},
      {"uUD", 0, "1 of 3 voters"},
      {"udU", 0, "2 of 3 voters"},
      {"uduuU", 0, "voter 2 is down.*start, replace or remove it first"},
      {"uduUU", 0, "voter 2 is down"},
      {"uduUU", 1, "voter 2 is down"},
      {"uddUuuu", 0, "voters 2, 3 are down.*remove them first"},
      {"uDduuUU", 0, "voter 3 is down"},
      {"uuuU", 0, ""},
      {"uuuUU", 0, ""},
      {"uduuuU", 0, ""},
      {"uduuuUU", 0, ""},
      // Only voters that are down leave, or all of those go too.
      {"uuD", 0, ""},
      {"uuudD", 0, ""},
      {"uuuDU", 0, ""},
      // A replacement keeps as many voters up.
      {"uuU", 1, ""},
      {"uduuU", 1, ""},
      {"uUD", 1, ""},
      // No crash could be survived before the change either.
      {"uU", 0, ""},
      {"uduU", 0, ""},
      {"udduU", 0, ""},
  };
  for (const auto& each : cases) {
    SCOPED_TRACE(each.voters + " + " + std::to_string(each.promotions));
    std::vector<PresentVoter> voters;
    for (const char letter : each.voters) {
      voters.push_back({.id = MemberId{voters.size() + 1},
                        .is_up = letter == 'u' || letter == 'U',
                        .leaves = letter == 'U' || letter == 'D'});
    }
    const std::optional<Refusal> refusal =
        CheckSpareVoterRemains(voters, each.promotions);
    EXPECT_EQ(refusal.has_value(), !each.refusal.empty());
    if (!refusal.has_value()) continue;
    EXPECT_EQ(refusal->rule, Rule::kCarefulRemoval);
    EXPECT_THAT(refusal->reason,
                testing::ContainsRegex(each.refusal + ".*--allow-fewer"));
    EXPECT_EQ(refusal->retry_after_ms, std::nullopt);
  }
}

}  // namespace
}  // namespace quorate::consensus
