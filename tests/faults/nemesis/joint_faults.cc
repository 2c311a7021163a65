// Faults that split the voters in the middle of a change. The leader appends
// the removal of all other voters, and that record reaches none of them. It is
// then a majority of the new voters, and they are a majority of the old ones,
// so only the joint configuration keeps both sides from going on.
//
// The steward's own changes cannot show that. They add or remove one voter, or
// replace a lost one, so a new majority never misses an old one.

#include <cstdint>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "coord/base/seeded_random.h"
#include "coord/base/status_macros.h"
#include "proto/coord/v1/admin.pb.h"
#include "tests/faults/links/links.h"
#include "tests/faults/links/node.h"
#include "tests/faults/nemesis/fault.h"
#include "tests/faults/nemesis/schedule.h"
#include "tests/faults/nemesis/stage.h"

namespace quorate::faults {
namespace {

using coord::v1::StatusResponse;
using Nodes = std::vector<Node>;

// These times suit the election timeout of one second (site/node_flags.cc).
constexpr absl::Duration kToSendHeartbeats = absl::Milliseconds(200);
constexpr absl::Duration kToAppend = absl::Seconds(1);
// Members lengthen that timeout up to eightfold.
constexpr absl::Duration kToElect = absl::Seconds(10);

struct Voters {
  Node leader = kClients;
  uint64_t version = 0;  // of the leader's configuration
  Nodes followers = {};
  // The followers again, in two groups. Among an odd number of voters, each
  // group forms a majority with the leader.
  Nodes prompt = {};
  Nodes delayed = {};
};

absl::StatusOr<Voters> FindVoters(const Stage& stage, SeededRandom& random) {
  Voters voters = {.leader = stage.Leader(), .followers = stage.Members()};
  if (!stage.steward.IsWhole() || voters.followers.size() < 3 ||
      voters.followers != stage.steward.Members()) {
    return absl::FailedPreconditionError(
        "it needs three or more voters, all running, and no other change");
  }
  if (std::erase(voters.followers, voters.leader) == 0) {
    return absl::FailedPreconditionError("no member leads");
  }
  if (stage.Mortals(voters.followers) != voters.followers) {
    return absl::FailedPreconditionError("a follower must not be removed");
  }
  const auto status = stage.site.LookAtMember(voters.leader);
  if (!status.ok()) return absl::FailedPreconditionError("no member leads");
  voters.version = status->configuration_version();
  const Nodes shuffled = Stage::Shuffled(voters.followers, random);
  const auto middle = shuffled.begin() + std::ssize(shuffled) / 2;
  voters.delayed.assign(shuffled.begin(), middle);
  voters.prompt.assign(middle, shuffled.end());
  return voters;
}

// Returns whether the status of one of `nodes` fits in time.
bool AwaitAny(const Stage& stage, const Nodes& nodes, absl::Duration timeout,
              absl::FunctionRef<bool(const StatusResponse&)> fits) {
  const absl::Time deadline = absl::Now() + timeout;
  do {
    for (const Node node : nodes) {
      if (stage.site.StateOf(node) != NodeState::kRunning) continue;
      const auto status = stage.site.LookAtMember(node);
      if (status.ok() && fits(*status)) return true;
    }
    absl::SleepFor(absl::Milliseconds(20));
  } while (absl::Now() < deadline);
  return false;
}

// The change may still complete, and then the steward replaces the followers.
absl::Status EndSplit(Stage& stage, const Voters& voters) {
  Nodes all = voters.followers;
  all.push_back(voters.leader);
  stage.steward.Reconcile();
  return stage.SetLinks(all, all, {});
}

// A plain cut would only get the change refused, because the leader first asks
// the voters whether they are there (rule 15). So the answers of the prompt
// followers are held until nothing more can reach them.
absl::Status Split(Stage& stage, const Voters& voters) {
  const Nodes leader = {voters.leader};
  RETURN_IF_ERROR(stage.SetLinks(voters.prompt, leader, {.cut = true}));
  stage.steward.RemoveAtOnce(voters.leader, voters.followers);
  absl::SleepFor(kToSendHeartbeats);
  RETURN_IF_ERROR(stage.SetLinks(leader, voters.followers, {.cut = true}));
  RETURN_IF_ERROR(stage.SetLinks(voters.prompt, leader, {}));
  const auto has_appended = [&](const StatusResponse& status) {
    return status.configuration_version() > voters.version;
  };
  if (!AwaitAny(stage, leader, kToAppend, has_appended)) {
    RETURN_IF_ERROR(EndSplit(stage, voters));
    return absl::FailedPreconditionError("the leader did not begin the change");
  }
  return stage.SetLinks(voters.prompt, leader, {.cut = true});
}

std::string DescribeSplit(const Voters& voters) {
  return absl::StrCat("leader ", voters.leader, " begins to remove {",
                      absl::StrJoin(voters.followers, " "),
                      "}, which are cut off and do not know");
}

// Late answers keep the leader in office while the followers replace it.
// Otherwise it would step down before it could answer a stale read.
absl::StatusOr<Begun> SplitChange(Stage& stage, SeededRandom& random) {
  constexpr LinkState kLate = {.latency_ms = 1'500};
  ASSIGN_OR_RETURN(const Voters voters, FindVoters(stage, random));
  RETURN_IF_ERROR(stage.SetLinks(voters.delayed, {voters.leader}, kLate));
  absl::SleepFor(absl::Seconds(1));  // The link fills with answers.
  RETURN_IF_ERROR(Split(stage, voters));
  return Begun{.what = DescribeSplit(voters),
               .end = [&stage, voters] { return EndSplit(stage, voters); }};
}

// The old leader meets the delayed followers first, and their new leader later.
absl::Status RestartFollowers(Stage& stage, const Voters& voters) {
  RETURN_IF_ERROR(EndSplit(stage, voters));
  RETURN_IF_ERROR(stage.Start(voters.delayed));
  AwaitAny(stage, voters.delayed, kToElect, &StatusResponse::serving);
  return stage.Start(voters.prompt);
}

// A leader that could elect itself would overwrite what the others committed.
// But a member refuses a leader that lacks its commit point, so the delayed
// followers must crash before they store one of the new epoch. They store at
// most one a second. If they lag, and their links are slow, the first one after
// the election is still of the old epoch, and that leaves a second for writes.
absl::StatusOr<Begun> SplitElection(Stage& stage, SeededRandom& random) {
  constexpr LinkState kSlow = {.latency_ms = 100};  // longer than a tick
  constexpr absl::Duration kToFallBehind = absl::Milliseconds(300);
  constexpr absl::Duration kToWrite = absl::Seconds(1);
  ASSIGN_OR_RETURN(const Voters voters, FindVoters(stage, random));
  const Nodes leader = {voters.leader};
  RETURN_IF_ERROR(stage.SetLinks(voters.prompt, voters.delayed, kSlow));
  RETURN_IF_ERROR(stage.SetLinks(leader, voters.delayed, {.cut = true}));
  RETURN_IF_ERROR(stage.SetLinks(voters.delayed, leader, {.cut = true}));
  absl::SleepFor(kToFallBehind);
  RETURN_IF_ERROR(Split(stage, voters));
  AwaitAny(stage, voters.prompt, kToElect, [](const StatusResponse& status) {
    return status.role() == "leader";
  });
  absl::SleepFor(kToWrite);
  for (const Nodes& group : {voters.delayed, voters.prompt}) {
    for (const Node node : group) RETURN_IF_ERROR(stage.site.Kill(node));
  }
  return Begun{
      .what = DescribeSplit(voters) + "; they are killed after an election",
      .end = [&stage, voters] { return RestartFollowers(stage, voters); }};
}

}  // namespace

std::vector<Fault> JointFaults() {
  return {{.kind = {"split-change", Lane::kProcesses, 4'000, 6'000},
           .what = "the voters are split in the middle of a change, into a "
                   "new majority and an old one",
           .begin = SplitChange},
          {.kind = {"split-election", Lane::kProcesses, 4'000, 6'000},
           .what = "after such a split, the old majority elects a leader, "
                   "crashes, and returns without it",
           .begin = SplitElection}};
}

}  // namespace quorate::faults
