#include "coord/consensus/membership/spare_voter.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "coord/consensus/membership/quorum.h"
#include "coord/consensus/membership/rule.h"

namespace quorate::consensus {
namespace {

struct VoterCount {
  void Add(const PresentVoter& voter) {
    ++all;
    if (voter.is_up) ++up;
  }
  bool SurvivesCrash() const {
    return up > static_cast<int64_t>(MajorityOf(static_cast<size_t>(all)));
  }

  int64_t all = 0;
  int64_t up = 0;
};

}  // namespace

std::optional<Refusal> CheckSpareVoterRemains(
    const std::vector<PresentVoter>& voters, int64_t promotions) {
  constexpr int64_t kFewestToSurviveAFailure = 3;
  VoterCount before;
  VoterCount after = {.all = promotions, .up = promotions};
  std::vector<uint64_t> down;
  for (const PresentVoter& voter : voters) {
    before.Add(voter);
    if (voter.leaves) continue;
    after.Add(voter);
    if (!voter.is_up) down.push_back(voter.id.value);
  }
  if (after.up >= before.up) return std::nullopt;
  Refusal refusal;
  refusal.rule = Rule::kCarefulRemoval;
  refusal.numbers = {{"resulting_voters", after.all},
                     {"present_voters", before.all}};
  if (before.all >= kFewestToSurviveAFailure &&
      after.all < kFewestToSurviveAFailure) {
    refusal.reason = absl::StrCat(
        "this would leave ", after.all, " of ", before.all,
        " voters, so one crash would stop the ensemble",
        after.all == 1 ? ", and one lost disk would lose its data" : "",
        "; keep three voters, or pass --allow-fewer");
    return refusal;
  }
  if (!before.SurvivesCrash() || after.SurvivesCrash()) return std::nullopt;
  const bool is_one = down.size() == 1;
  refusal.reason = absl::StrCat(
      is_one ? "voter " : "voters ", absl::StrJoin(down, ", "),
      is_one ? " is" : " are",
      " down, so after this change one more crash would stop the ensemble; "
      "start, replace or remove ",
      is_one ? "it" : "them", " first, or pass --allow-fewer");
  // With this number, --retry-for waits for a voter that is only restarting.
  refusal.numbers.emplace_back("voters_down", after.all - after.up);
  return refusal;
}

}  // namespace quorate::consensus
