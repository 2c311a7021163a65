// Faults of the membership: members whose data is gone or damaged, and
// newcomers in a hurry. The steward puts things right behind them.

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "coord/base/seeded_random.h"
#include "coord/base/status_macros.h"
#include "tests/faults/links/links.h"
#include "tests/faults/links/node.h"
#include "tests/faults/nemesis/fault.h"
#include "tests/faults/nemesis/schedule.h"
#include "tests/faults/nemesis/stage.h"
#include "tests/faults/preload/damage.h"
#include "tests/faults/site/site.h"

namespace quorate::faults {
namespace {

// A member that may lose its data, killed; or why there is none.
absl::StatusOr<Node> KillOne(Stage& stage, SeededRandom& random) {
  if (!stage.steward.IsWhole()) {
    return absl::FailedPreconditionError(
        "the ensemble is still busy with the last one");
  }
  const Node victim = stage.MortalMember(random);
  if (victim == kClients) return absl::FailedPreconditionError("nobody runs");
  const absl::Status killed = stage.site.Kill(victim);
  if (!killed.ok()) return killed;
  return victim;
}

absl::StatusOr<Begun> WipeDisk(Stage& stage, SeededRandom& random) {
  const absl::StatusOr<Node> victim = KillOne(stage, random);
  if (!victim.ok()) return victim.status();
  stage.steward.Lose(*victim);
  absl::Status done = stage.site.Wipe(*victim);
  // As a careless operator does: the old id on an empty disk. Nobody may take
  // it for the member that it was (rules 2 to 4).
  if (done.ok()) done = stage.site.Start(*victim);
  if (!done.ok()) return done;
  return Begun{
      .what = absl::StrCat(NameOf(*victim), " is started on an empty disk"),
      .end = [&stage, node = *victim] {
        return stage.site.Stop(node, kStopTimeout);
      }};
}

absl::StatusOr<Begun> Heal(Stage& stage, SeededRandom& random) {
  if (stage.Members().size() < 3) {
    return absl::FailedPreconditionError(
        "the others would not be a quorum without it");
  }
  ASSIGN_OR_RETURN(const Node victim, KillOne(stage, random));
  stage.steward.AwaitHealing(victim);
  RETURN_IF_ERROR(stage.site.Wipe(victim));
  stage.site.LetHeal(victim);
  RETURN_IF_ERROR(stage.site.Start(victim));
  return Begun{.what = absl::StrCat(NameOf(victim),
                                    " has lost its disk, and is left to heal")};
}

absl::Status SetBorder(Stage& stage, const std::vector<Node>& inside,
                       const LinkState& state) {
  for (const Node outer : stage.site.Members()) {
    if (std::ranges::count(inside, outer) > 0) continue;
    RETURN_IF_ERROR(stage.SetLinks(inside, {outer}, state));
    RETURN_IF_ERROR(stage.SetLinks({outer}, inside, state));
  }
  return absl::OkStatus();
}

// The disks return in the end, so the run can go on even if all were taken.
absl::StatusOr<Begun> Reprovision(Stage& stage, SeededRandom& random) {
  std::vector<Node> victims =
      Stage::Shuffled(stage.Mortals(stage.Members()), random);
  if (!stage.steward.IsWhole() || victims.empty()) {
    return absl::FailedPreconditionError("the ensemble is not whole");
  }
  victims.resize(1 + random.Below(victims.size()));
  for (const Node victim : victims) {
    RETURN_IF_ERROR(stage.SwitchOff(victim, random.Next()));
    RETURN_IF_ERROR(stage.site.TakeDiskOut(victim));
  }
  const bool is_cut = random.Below(2) == 0;
  if (is_cut) RETURN_IF_ERROR(SetBorder(stage, victims, {.cut = true}));
  RETURN_IF_ERROR(stage.Start(victims));
  return Begun{.what = absl::StrCat("members ", absl::StrJoin(victims, " "),
                                    " start with their flags on empty disks",
                                    is_cut ? ", cut off from the others" : ""),
               .end = [&stage, victims, is_cut] {
                 for (const Node victim : victims) {
                   RETURN_IF_ERROR(stage.SwitchOff(victim, /*seed=*/1));
                   RETURN_IF_ERROR(stage.site.PutDiskBack(victim));
                 }
                 if (is_cut) RETURN_IF_ERROR(SetBorder(stage, victims, {}));
                 stage.steward.Reconcile();
                 return stage.Start(victims);
               }};
}

absl::StatusOr<Begun> Damage(Stage& stage, SeededRandom& random) {
  const absl::StatusOr<Node> victim = KillOne(stage, random);
  if (!victim.ok()) return victim.status();
  const Node node = *victim;
  const std::string directory = stage.site.DataDirectoryOf(node);
  const Part part = random.Below(3) == 0 ? Part::kSnapshots : Part::kLog;
  const absl::StatusOr<std::string> damage =
      random.Below(3) == 0 ? CutShort(directory, part, random.Next())
                           : FlipBits(directory, part, random.Next());
  stage.site.ExpectDamage(node);
  const absl::Status started = stage.site.Start(node);
  if (!started.ok()) return started;
  // Such as a member that has no snapshot yet.
  if (!damage.ok()) return damage.status();
  stage.excused.insert(node);
  return Begun{.what = absl::StrCat(NameOf(node), " is damaged: ", *damage),
               .end = [&stage, node] {
                 // Found and said: that was all it could do. What it has not
                 // found was in nothing that it needs, or it will be seen in
                 // the histories.
                 if (stage.site.StateOf(node) == NodeState::kEnded) {
                   stage.steward.Lose(node);
                 }
                 return absl::OkStatus();
               }};
}

absl::StatusOr<Begun> Newcomers(Stage& stage, SeededRandom& random) {
  if (!stage.steward.IsWhole()) {
    return absl::FailedPreconditionError(
        "the ensemble is still busy with the last ones");
  }
  const int count = static_cast<int>(random.Between(1, 3));
  const absl::Status invited = stage.steward.Invite(count);
  if (!invited.ok()) return invited;
  return Begun{.what =
                   absl::StrCat(count, count == 1 ? " newcomer" : " newcomers",
                                " at once, and as many have to go")};
}

absl::StatusOr<Begun> NewAddress(Stage& stage, SeededRandom& random) {
  if (!stage.steward.IsWhole() || stage.Members().size() < 3) {
    return absl::FailedPreconditionError(
        "the others would not be a quorum without it");
  }
  const Node node = stage.MortalMember(random);
  if (node == kClients) return absl::FailedPreconditionError("nobody runs");
  RETURN_IF_ERROR(stage.steward.Readdress(node));
  const auto restart = [&stage, node] {
    RETURN_IF_ERROR(stage.site.Stop(node, kStopTimeout));
    return stage.Start({node});
  };
  const std::string what =
      absl::StrCat(stage.Title(node), " moves to ", stage.site.AddressOf(node));
  if (random.Below(2) == 0) {
    return Begun{.what = what + " after the update", .end = restart};
  }
  RETURN_IF_ERROR(restart());
  return Begun{.what = what + " before the update"};
}

FaultKind Of(const char* name, int64_t min_ms, int64_t max_ms) {
  return {.name = name,
          .lane = Lane::kProcesses,
          .min_ms = min_ms,
          .max_ms = max_ms};
}

}  // namespace

std::vector<Fault> MemberFaults() {
  return {{Of("wiped-disk", 2'000, 5'000),
           "a member starts on an empty disk, is refused and replaced", false,
           WipeDisk},
          {Of("healing", 5'000, 8'000),
           "a member starts on an empty disk, and must vote again by itself",
           false, Heal},
          {Of("reprovision", 5'000, 8'000),
           "any members start on empty disks, perhaps cut off, and later get "
           "their own back",
           false, Reprovision},
          {Of("damage", 3'000, 5'000),
           "bits flip, or a file is cut, in log or snapshots of a stopped "
           "member",
           false, Damage},
          {Of("newcomers", 1'000, 3'000),
           "members join in a burst; others are removed and go on running",
           false, Newcomers},
          {Of("new-address", 2'000, 5'000),
           "a member restarts with its data at another address", false,
           NewAddress}};
}

}  // namespace quorate::faults
