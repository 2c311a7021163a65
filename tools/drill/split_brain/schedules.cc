#include "tools/drill/split_brain/schedules.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/string_view.h"
#include "tools/common/drill_flags.h"
#include "tools/common/failure.h"
#include "tools/drill/claims.h"

namespace quorate::tools {
namespace {

// The members' clocks run four times as fast as ZooKeeper's defaults do, so
// this stands for 12 s.
constexpr int kSlowGapMs = 3'000;
constexpr int kElections = 3;

// What the rules keep, and besides, what is refused at the old members.
std::vector<Claim> KeptWithRestarts() {
  std::vector<Claim> claims = Quick().rules;
  claims.insert(claims.begin(), Claim::kRestartsRefused);
  return claims;
}

// `quick` with other steps.
Schedule Variant(const char* name, const char* story, std::vector<Step> steps) {
  Schedule schedule = Quick();
  schedule.name = name;
  schedule.story = story;
  schedule.steps = std::move(steps);
  return schedule;
}

Schedule QuickEpoch() {
  return Variant("quick-epoch",
                 "like quick, after three elections in the old ensemble",
                 {Elections{kElections}, StartNewcomers{}, Watch{}});
}

Schedule Unreachable() {
  return {.name = "unreachable",
          .story = "the new members cannot reach the old members' ports",
          .steps = {StartNewcomers{.cut_off = true}, Watch{}},
          .lists = Quick().lists,
          .zookeeper = Quick().zookeeper,
          .rules = {Claim::kNoSecondLeader, Claim::kNewcomersWait,
                    Claim::kUnknownRefused, Claim::kWritesGoOn,
                    Claim::kNothingLost, Claim::kGrown}};
}

Schedule Rolling() {
  return {.name = "rolling",
          .story =
              "like quick; then the old members are restarted one by "
              "one with the list of seven",
          .steps = {StartNewcomers{}, Watch{}, RestartOld{},
                    Watch{Picture::kOneEnsemble, Picture::kOneEnsemble}},
          .lists = {Claim::kTwoLeaders, Claim::kSecondIsEmpty,
                    Claim::kTruncated, Claim::kLost},
          .zookeeper = {Claim::kTwoLeaders, Claim::kSecondIsEmpty,
                        Claim::kTruncated, Claim::kDisagree},
          .rules = KeptWithRestarts()};
}

Schedule RollingEpoch() {
  return {
      .name = "rolling-epoch",
      .story = "like rolling, after three elections in the old ensemble",
      .steps = {Elections{kElections}, StartNewcomers{}, Watch{}, RestartOld{},
                Watch{Picture::kOneEnsemble, Picture::kOldShutOut}},
      .lists = {Claim::kTwoLeaders, Claim::kSecondIsEmpty, Claim::kLost},
      .zookeeper = {Claim::kTwoLeaders, Claim::kSecondIsEmpty,
                    Claim::kOldShutOut, Claim::kLost},
      .rules = KeptWithRestarts()};
}

Schedule OneFollower() {
  return {
      .name = "one-follower",
      .story =
          "a follower is restarted with the list of seven as three "
          "new members start",
      .steps = {RestartFollower{}, StartNewcomers{.last = 6}, Watch{}},
      .lists = {Claim::kTwoLeaders, Claim::kSecondHasOld, Claim::kParted},
      .zookeeper = {Claim::kTwoLeaders, Claim::kSecondHasOld, Claim::kParted},
      .rules = KeptWithRestarts()};
}

Schedule OldDown() {
  return {
      .name = "old-down",
      .story =
          "the old members are down while the new ones start, and come "
          "back with the list of seven",
      .steps = {StopOld{}, StartNewcomers{},
                Watch{Picture::kNewcomerLeads, Picture::kNewcomerLeads},
                StartOld{},
                Watch{Picture::kOneEnsemble, Picture::kOneEnsemble}},
      .lists = {Claim::kEmptyTree, Claim::kLost},
      .zookeeper = {Claim::kEmptyTree, Claim::kEmptyTreeWins},
      .rules = {Claim::kNoSecondLeader, Claim::kNewcomersWait,
                Claim::kNobodyElseServes, Claim::kRestartsRefused,
                Claim::kServiceResumes, Claim::kNothingLost, Claim::kGrown}};
}

Schedule Slow() {
  return Variant("slow",
                 "the new members start one by one, with pauses between them",
                 {StartNewcomers{.gap_ms = kSlowGapMs}, Watch{}});
}

Schedule DynamicUnreachable() {
  Schedule schedule = Unreachable();
  schedule.name = "dynamic-unreachable";
  schedule.story =
      "like unreachable, with ZooKeeper's dynamic reconfiguration enabled; "
      "Quorate has no such setting";
  schedule.dynamic = true;
  return schedule;
}

Schedule OldFirst() {
  return {
      .name = "old-first",
      .story =
          "the old members are restarted first, one by one, with the "
          "list of seven",
      .steps = {RestartOld{}, Watch{Picture::kNoService, Picture::kNoService},
                StartNewcomers{.await_first = true},
                Watch{Picture::kOneEnsemble, Picture::kOneEnsemble}},
      .lists = {Claim::kServiceStopped, Claim::kOneLeader, Claim::kNothingLost},
      .zookeeper = {Claim::kServiceStopped, Claim::kOneLeader,
                    Claim::kNothingLost},
      .rules = KeptWithRestarts()};
}

Schedule Reprovisioned() {
  return {.name = "reprovisioned",
          .story =
              "after the growth to seven, the old members are wiped and "
              "started with their first list",
          .steps = {StopOld{}, StartOld{}, StartNewcomers{.await_first = true},
                    Reprovision{}, Watch{}},
          .lists = Quick().lists,
          .zookeeper = Quick().zookeeper,
          .rules = {Claim::kOneLeader, Claim::kWritesGoOn, Claim::kNothingLost,
                    Claim::kGrown}};
}

}  // namespace

const std::vector<Schedule>& AllSchedules() {
  static const auto* all = new std::vector<Schedule>{
      Quick(),    QuickEpoch(),   Unreachable(),
      Rolling(),  RollingEpoch(), OneFollower(),
      OldDown(),  Slow(),         DynamicUnreachable(),
      OldFirst(), Reprovisioned()};
  return *all;
}

absl::StatusOr<std::vector<Schedule>> SchedulesNamed(
    const std::vector<std::string>& lists) {
  if (lists.empty()) return AllSchedules();
  std::vector<Schedule> chosen;
  for (const std::string& list : lists) {
    for (const absl::string_view name : absl::StrSplit(list, ',')) {
      const auto& all = AllSchedules();
      const auto found = std::find_if(
          all.begin(), all.end(),
          [&](const Schedule& schedule) { return schedule.name == name; });
      if (found == all.end()) {
        return UsageError(absl::StrCat("there is no schedule \"", name,
                                       "\"; choose from ", kScheduleNames));
      }
      chosen.push_back(*found);
    }
  }
  return chosen;
}

}  // namespace quorate::tools
