#include "tools/health/membership_check.h"

#include <cstdint>
#include <map>
#include <sstream>
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "proto/coord/v1/admin.pb.h"
#include "tools/common/console.h"

namespace quorate::tools {
namespace {

TEST(MembershipCheckTest, WarnsWithAdviceThatGainsASpareVoter) {
  using Info = coord::v1::MemberInfo;
  const std::map<char, Info::Fitness> fitness = {
      {'f', Info::FITNESS_FIT},
      {'l', Info::FITNESS_LAGGING},
      {'s', Info::FITNESS_SILENT},
      {'h', Info::FITNESS_DISK_HUNG}};
  const struct {
    std::string voters;  // a letter of `fitness` for each, from id 1 on
    uint32_t min_voters;
    std::string warning;
  } cases[] = {
      {"f", 1, "^$"},
      {"fff", 1, "^$"},
      {"ffl", 1, "^$"},
      {"ffffs", 1, "^$"},
      {"ff", 1, "only two voters"},
      {"ffs", 1, "down: 3;.*member replace 3 --by"},
      {"ffh", 1, "disk is hung.*down: 3;.*member replace 3 --by"},
      {"ffffh", 1, "member 5 counts as down, because its disk is hung"},
      {"fffs", 1, "member remove 4`"},
      {"fffss", 3, "member remove 4 5`"},
      {"fffss", 4, "member replace 4 --by"},
  };
  for (const auto& each : cases) {
    SCOPED_TRACE(each.voters);
    coord::v1::MembersResponse all;
    all.set_from_leader(true);
    all.mutable_limits()->set_min_voters(each.min_voters);
    for (const char letter : each.voters) {
      Info& member = *all.add_members();
      member.set_id(all.members_size());
      member.set_voter(true);
      member.set_fitness(fitness.at(letter));
      if (letter != 's') member.set_last_heard_ms(0);
    }
    std::ostringstream said;
    EXPECT_TRUE(CheckMembership(all, {}, Console{said, said}).ok());
    EXPECT_THAT(said.str(), testing::ContainsRegex(each.warning));
  }
}

}  // namespace
}  // namespace quorate::tools
