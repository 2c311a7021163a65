#include "coord/replica/older_formats.h"

#include <cstdint>

#include "coord/base/ids.h"
#include "coord/consensus/log/durable_state.h"
#include "gtest/gtest.h"

namespace quorate::replica {
namespace {

TEST(OlderFormatsTest, AMemberIsKnownByItsDigitsOnlyWithoutAStoredFirstId) {
  struct Row {
    uint64_t member;
    uint64_t first_id;  // 0: it was not stored
    uint64_t named;
    bool is_known;
  };
  for (const Row& row : {
           Row{3, 0, 3, true},
           Row{3, 0, 4, false},
           Row{50'000'003, 0, 3, true},
           Row{50'000'003, 0, 20'000'003, true},
           Row{50'000'003, 0, 1'000'003, false},
           Row{50'000'003, 3, 3, true},
           Row{50'000'003, 3, 50'000'003, true},
           Row{50'000'003, 3, 20'000'003, false},
           Row{50'000'003, 50'000'003, 3, false},
       }) {
    consensus::HardState state;
    state.member = MemberId{row.member};
    state.first_id = MemberId{row.first_id};
    EXPECT_EQ(IsKnownAs(state, MemberId{row.named}), row.is_known)
        << row.member << ", first " << row.first_id << ", as " << row.named;
  }
}

}  // namespace
}  // namespace quorate::replica
