#include "tests/faults/checkers/controllers.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "tests/faults/checkers/verdict.h"

namespace quorate::faults {
namespace {

std::optional<int64_t> SharedEpoch(const ControllerPoll& poll) {
  for (const ControllerClaim& claim : poll.claims) {
    if (std::ranges::count(poll.claims, claim.epoch, &ControllerClaim::epoch) >
        1) {
      return claim.epoch;
    }
  }
  return std::nullopt;
}

DescribedCall DescribePoll(const ControllerPoll& poll) {
  std::vector<std::string> claims;
  claims.reserve(poll.claims.size());
  for (const ControllerClaim& claim : poll.claims) {
    claims.push_back(
        absl::StrCat("broker ", claim.broker, " in epoch ", claim.epoch));
  }
  return {poll.call, "ask for the controller", absl::StrJoin(claims, ", ")};
}

}  // namespace

bool HasOverlap(const ControllerPoll& poll) {
  return SharedEpoch(poll).has_value();
}

Verdict CheckControllers(const std::vector<ControllerPoll>& polls) {
  if (std::ranges::all_of(polls, [](const ControllerPoll& poll) {
        return poll.claims.empty();
      })) {
    return Undecided("the metrics of no broker have shown a controller");
  }
  auto first = polls.begin();  // of the current overlap
  for (auto poll = polls.begin(); poll != polls.end(); ++poll) {
    const std::optional<int64_t> epoch = SharedEpoch(*poll);
    if (epoch != SharedEpoch(*first)) first = poll;
    if (epoch.has_value() && poll - first >= kMaxOverlapPolls &&
        poll->call.called - first->call.returned > kMaxOverlapTime) {
      return Illegal(
          absl::StrCat("several brokers were the controller in epoch ", *epoch,
                       " for more than ", kMaxOverlapTime / 1'000'000, " s"),
          {}, {DescribePoll(*first), DescribePoll(*poll)});
    }
  }
  return {};
}

}  // namespace quorate::faults
