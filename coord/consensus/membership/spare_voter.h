// Rule 17 on removing voters that are up. The leader, `cluster apply` and the
// commands' warnings all decide with this function.

#ifndef QUORATE_COORD_CONSENSUS_MEMBERSHIP_SPARE_VOTER_H_
#define QUORATE_COORD_CONSENSUS_MEMBERSHIP_SPARE_VOTER_H_

#include <cstdint>
#include <optional>
#include <vector>

#include "coord/base/ids.h"
#include "coord/consensus/membership/rule.h"

namespace quorate::consensus {

struct PresentVoter {
  MemberId id;
  bool is_up = true;
  bool leaves = false;
};

// Refuses a change after which fewer voters are up, if it takes three or more
// voters to fewer, or if the ensemble could survive one more crash before the
// change but not after it. Each of the `promotions` adds a voter that is up.
// The caller decides whether the operator has allowed that loss.
std::optional<Refusal> CheckSpareVoterRemains(
    const std::vector<PresentVoter>& voters, int64_t promotions);

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_MEMBERSHIP_SPARE_VOTER_H_
