#include "tools/drill/runner.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "coord/base/status_macros.h"
#include "tools/drill/observer.h"
#include "tools/drill/patience.h"
#include "tools/drill/record.h"
#include "tools/drill/schedule.h"
#include "tools/drill/stage.h"
#include "tools/drill/timeline.h"

namespace quorate::tools {
namespace {

// Everything waits for what it waits for; these only end a drill that would
// never end, on the busiest machine.
constexpr absl::Duration kLongest = absl::Minutes(2);
// How long an operator looks at a restarted member before the next one.
constexpr absl::Duration kRestartPatience = absl::Seconds(5);
constexpr absl::Duration kWriteTimeout = absl::Seconds(10);
// Where nobody leads, a write can only wait.
constexpr absl::Duration kShortWriteTimeout = absl::Seconds(2);
constexpr absl::Duration kBetweenRounds = absl::Milliseconds(200);

std::vector<uint64_t> OldMembers() { return {1, 2, 3}; }

}  // namespace

bool Shows(Picture picture, const Round& round) {
  const std::vector<uint64_t> leaders = LeadersOf(round);
  const bool newcomer_leads =
      std::any_of(leaders.begin(), leaders.end(), IsNewcomer);
  bool all_serve = true;
  bool old_serves = false;
  for (const View& view : round.views) {
    all_serve &= view.serving;
    old_serves |= view.serving && !IsNewcomer(view.id);
  }
  switch (picture) {
    case Picture::kTwoLeaders:
      return SplitOf(round).has_value();
    case Picture::kNewcomerLeads:
      return newcomer_leads && TookWrites(round);
    case Picture::kOneEnsemble:
      return leaders.size() == 1 && all_serve && TookWrites(round);
    case Picture::kOldShutOut:
      return newcomer_leads && !old_serves && TookWrites(round);
    case Picture::kNoService:
      return !TookWrites(round);
  }
  return false;
}

absl::Status Runner::Run() {
  absl::Status status = Found();
  if (status.ok()) status = Play();
  if (status.ok() && stage_.admin() != nullptr) status = Grow();
  if (status.ok()) status = Account();
  return status;
}

absl::Status Runner::Play() {
  absl::Status status;
  for (size_t i = 0; status.ok() && i < schedule_.steps.size(); ++i) {
    const Step& step = schedule_.steps[i];
    if (!std::holds_alternative<Elections>(step)) {
      if (phase_ == Phase::kBefore) {
        phase_ = Phase::kDuring;
      } else if (watched_) {
        phase_ = Phase::kAfter;
      }
    }
    status = std::visit([this](const auto& one) { return Do(one); }, step);
  }
  return status;
}

absl::Status Runner::Found() {
  for (const uint64_t id : OldMembers()) {
    const absl::Status status = stage_.Start(id, ListOf::kThree);
    if (!status.ok()) return status;
  }
  absl::Status status = AwaitServing(OldMembers());
  if (!status.ok()) return status;
  status = observer_.WriteSurely(1, phase_, kOldRoot);
  for (int i = 1; status.ok() && i <= plan_.base_writes; ++i) {
    const uint64_t id = 1 + static_cast<uint64_t>(i) % kOldMembers;
    status = observer_.WriteSurely(id, phase_, absl::StrCat(kOldRoot, "/", i));
  }
  if (status.ok()) {
    timeline_.Say(absl::StrCat("members 1 2 3 are serving; ",
                               plan_.base_writes + 1, " writes acknowledged"));
  }
  return status;
}

absl::Status Runner::AwaitServing(const std::vector<uint64_t>& ids) {
  return patience_.Until(
      [&] { return observer_.AllServe(ids) && observer_.OnlyLeader() != 0; },
      kLongest,
      absl::StrCat("members ", absl::StrJoin(ids, " "),
                   " to serve under one leader"));
}

absl::Status Runner::Do(const Elections& step) {
  for (int i = 0; i < step.count; ++i) {
    uint64_t leader = 0;
    const auto has_leader = [&] {
      leader = observer_.OnlyLeader();
      return leader != 0;
    };
    RETURN_IF_ERROR(patience_.Until(has_leader, kLongest, "a leader"));
    absl::Status status = stage_.Stop(leader);
    if (status.ok()) {
      status = patience_.Until([&] { return observer_.OnlyLeader() != 0; },
                               kLongest, "a new leader");
    }
    if (status.ok()) status = stage_.Start(leader, ListOf::kThree);
    if (status.ok()) status = AwaitServing(OldMembers());
    if (!status.ok()) return status;
    timeline_.Say(absl::StrCat("leader ", leader, " restarted; member ",
                               observer_.OnlyLeader(), " now leads"));
  }
  return absl::OkStatus();
}

absl::Status Runner::Do(const StartNewcomers& step) {
  cut_off_ = step.cut_off;
  const ListOf list = step.cut_off ? ListOf::kSevenOldCutOff : ListOf::kSeven;
  for (size_t i = 0; i < plan_.newcomers.size(); ++i) {
    absl::Status status = patience_.Wait(absl::Milliseconds(plan_.gaps_ms[i]));
    if (status.ok()) status = stage_.Start(plan_.newcomers[i], list);
    if (!status.ok()) return status;
    timeline_.Say(absl::StrCat("new member ", plan_.newcomers[i], " started"));
    if (i == 0 && step.await_first) {
      RETURN_IF_ERROR(AwaitServing({plan_.newcomers[i]}));
    }
  }
  return stage_.admin() != nullptr && !old_down_ ? Hurry(step.cut_off)
                                                 : absl::OkStatus();
}

std::vector<uint64_t> Runner::OldLeaderLast() {
  std::vector<uint64_t> ids = plan_.old;
  for (const View& view : observer_.LookAtAll()) {
    if (!view.leads() || IsNewcomer(view.id)) continue;
    std::stable_partition(ids.begin(), ids.end(),
                          [&](uint64_t id) { return id != view.id; });
  }
  return ids;
}

absl::Status Runner::Do(const RestartFollower&) {
  const std::vector<uint64_t> ids = OldLeaderLast();
  return Restart(ids[plan_.follower]);
}

absl::Status Runner::Do(const RestartOld&) {
  for (const uint64_t id : OldLeaderLast()) {
    const absl::Status status = Restart(id);
    if (!status.ok()) return status;
  }
  return absl::OkStatus();
}

absl::Status Runner::Restart(uint64_t id) {
  absl::Status status = stage_.Stop(id);
  if (!status.ok()) return status;
  status = stage_.Start(id, ListOf::kSeven);
  if (!status.ok()) return status;
  if (stage_.admin() != nullptr) return RecordRestart(id);
  timeline_.Say(absl::StrCat("member ", id, " restarted with the list of 7"));
  status = patience_.Until([&] { return observer_.Serves(id); },
                           kRestartPatience, "it to serve");
  // The operator goes on either way.
  return absl::IsCancelled(status) ? status : absl::OkStatus();
}

absl::Status Runner::RecordRestart(uint64_t id) {
  std::optional<std::string> words;
  absl::Status status = patience_.Until(
      [&] {
        words = stage_.Ended(id);
        return words.has_value() || observer_.Serves(id);
      },
      kLongest, absl::StrCat("member ", id, " to exit or serve"));
  if (!status.ok()) return status;
  struct Restart restart = {.id = id, .came_up = !words.has_value()};
  if (words) restart.refusal = ParseRefusal(*words);
  if (!words) RETURN_IF_ERROR(AwaitServing(OldMembers()));
  absl::StatusOr<std::vector<Operator::Member>> members;
  const auto is_listed = [&] {
    return (members = stage_.admin()->Members()).ok();
  };
  RETURN_IF_ERROR(patience_.Until(is_listed, kLongest, "the member list"));
  restart.voters = std::ranges::count(*members, true, &Operator::Member::voter);
  record_.restarts.push_back(restart);
  timeline_.Say(
      absl::StrCat("member ", id, " restarted with a list of 7: ",
                   words ? *words : "it ignores the list, and serves"));
  return absl::OkStatus();
}

absl::Status Runner::Do(const StopOld&) {
  old_down_ = true;
  for (const uint64_t id : OldMembers()) {
    const absl::Status status = stage_.Stop(id);
    if (!status.ok()) return status;
  }
  timeline_.Say("members 1 2 3 stopped");
  return absl::OkStatus();
}

absl::Status Runner::Do(const StartOld&) {
  old_down_ = false;
  for (const uint64_t id : plan_.old) {
    RETURN_IF_ERROR(stage_.Start(id, ListOf::kSeven));
  }
  timeline_.Say("members 1 2 3 started again");
  if (stage_.admin() == nullptr) return absl::OkStatus();
  for (const uint64_t id : plan_.old) RETURN_IF_ERROR(RecordRestart(id));
  return absl::OkStatus();
}

absl::Status Runner::Do(const Reprovision&) {
  if (stage_.admin() != nullptr) RETURN_IF_ERROR(Grow());
  phase_ = Phase::kDuring;
  RETURN_IF_ERROR(AwaitServing(stage_.Running()));
  for (const uint64_t id : plan_.old) {
    RETURN_IF_ERROR(stage_.Stop(id));
    RETURN_IF_ERROR(stage_.Wipe(id));
  }
  RETURN_IF_ERROR(AwaitServing(plan_.newcomers));
  for (const uint64_t id : plan_.old) {
    RETURN_IF_ERROR(stage_.Start(id, ListOf::kThree));
  }
  timeline_.Say("members 1 2 3 wiped, and started with their list of three");
  return absl::OkStatus();
}

absl::Status Runner::Do(const Watch& step) {
  const Picture picture =
      mode_ == Mode::kZooKeeper ? step.zookeeper : step.lists;
  const bool rules = stage_.admin() != nullptr;
  const absl::Duration timeout =
      rules && !old_down_ ? kWriteTimeout : kShortWriteTimeout;
  const absl::Time deadline = absl::Now() + kLongest;
  watched_ = true;
  // With lists, a picture that has not come by the deadline is no error: the
  // claims say so.
  const int rounds = rules ? kRulesWatchRounds : kWatchRounds;
  for (int shown = 0; shown < rounds && absl::Now() < deadline;) {
    const Round& round = observer_.MakeRound(phase_, timeout);
    if (rules || Shows(picture, round)) {
      ++shown;
    } else if (picture != Picture::kTwoLeaders) {
      shown = 0;
    }
    const absl::Status status = patience_.Wait(kBetweenRounds);
    if (!status.ok()) return status;
  }
  return absl::OkStatus();
}

absl::Status Runner::Hurry(bool cut_off) {
  // The rules only judge promotions of learners, so the operator waits until
  // the newcomers have joined, unless they cannot.
  const auto are_ready = [&] {
    return std::ranges::all_of(
               plan_.newcomers,
               [&](uint64_t id) { return stage_.Look(id).answers; }) &&
           (cut_off || AllAreLearners(/*proven=*/false));
  };
  RETURN_IF_ERROR(
      patience_.Until(are_ready, kLongest, "the new members to join"));
  absl::Status status = AskAllWays();
  if (!status.ok() || cut_off) return status;
  // Once each of them is fit for promotion by itself, only their number stands
  // in the way.
  bool told = false;
  const auto refused_as_proven = [&] {
    if (!AllAreLearners(/*proven=*/true)) return false;
    if (!Ask(plan_.newcomers, /*ready=*/true, /*dry_run=*/true).ok()) {
      return false;
    }
    told = true;
    return record_.asks.back().refusal.has_value() &&
           record_.asks.back().refusal->rule == 14;
  };
  status = patience_.Until(refused_as_proven, kLongest,
                           "the new members to catch up");
  if (absl::IsCancelled(status) || !told) return status;
  return Ask(plan_.newcomers, /*ready=*/true, /*dry_run=*/false);
}

bool Runner::AllAreLearners(bool proven) {
  const absl::StatusOr<std::vector<Operator::Member>> members =
      stage_.admin()->Members();
  if (!members.ok()) return false;
  size_t learners = 0;
  for (const Operator::Member& member : *members) {
    if (!member.voter && (member.proven || !proven)) ++learners;
  }
  return learners == plan_.newcomers.size();
}

absl::Status Runner::AskAllWays() {
  absl::Status status;
  for (const bool dry_run : {true, false}) {
    if (status.ok()) status = Ask(plan_.newcomers, /*ready=*/false, dry_run);
  }
  for (const uint64_t id : plan_.newcomers) {
    if (status.ok()) status = Ask({id}, /*ready=*/false, /*dry_run=*/true);
  }
  return status;
}

absl::Status Runner::Ask(std::vector<uint64_t> ids, bool ready, bool dry_run) {
  std::sort(ids.begin(), ids.end());
  struct Ask ask = {.what = absl::StrCat("promote ", absl::StrJoin(ids, " "),
                                         dry_run ? " (dry run)" : ""),
                    .all_at_once = ids.size() == plan_.newcomers.size(),
                    .ready = ready};
  // The leader may have changed a moment ago: then it is asked again.
  const auto is_answered = [&] {
    const absl::StatusOr<std::optional<Refusal>> answer =
        stage_.admin()->Promote(ids, dry_run);
    if (answer.ok()) ask.refusal = *answer;
    return answer.ok();
  };
  const absl::Status status = patience_.Until(
      is_answered, kLongest, absl::StrCat("an answer to ", ask.what));
  if (!status.ok()) return status;
  timeline_.Say(absl::StrCat(
      ask.what, ": ", ask.refusal ? Describe(*ask.refusal) : "accepted"));
  ask.at_ms = timeline_.NowMs();
  record_.asks.push_back(std::move(ask));
  return absl::OkStatus();
}

absl::Status Runner::Grow() {
  phase_ = Phase::kRegular;
  timeline_.Say("growing safely to seven voters, as `cluster apply` does");
  const std::vector<uint64_t> running = stage_.Running();
  for (uint64_t id = kOldMembers + 1; id <= kAllMembers; ++id) {
    const bool runs =
        std::find(running.begin(), running.end(), id) != running.end();
    absl::Status status;
    if (runs && cut_off_) status = stage_.Stop(id);
    if (status.ok() && (!runs || cut_off_)) {
      status = stage_.Start(id, ListOf::kSeven);
    }
    if (!status.ok()) return status;
  }
  absl::Status status =
      stage_.admin()->GrowToSeven(absl::Now() + kLongest, record_.asks);
  if (absl::IsCancelled(status)) return status;
  if (!status.ok()) timeline_.Say(status.message());
  std::vector<uint64_t> all;
  for (uint64_t id = 1; id <= kAllMembers; ++id) all.push_back(id);
  status = patience_.Until([&] { return observer_.AllServe(all); }, kLongest,
                           "all seven members to serve");
  if (absl::IsCancelled(status)) return status;
  observer_.MakeRound(phase_, kWriteTimeout);
  absl::StatusOr<std::vector<Operator::Member>> members;
  absl::StatusOr<std::vector<JointConfiguration>> joints;
  const auto is_listed = [&] {
    members = stage_.admin()->Members();
    joints = stage_.admin()->Joints();
    return members.ok() && joints.ok();
  };
  RETURN_IF_ERROR(patience_.Until(is_listed, kLongest, "the member list"));
  record_.joints = *std::move(joints);
  record_.voters.clear();
  for (const Operator::Member& member : *members) {
    if (member.voter) record_.voters.push_back(member.id);
  }
  timeline_.Say(absl::StrCat("voters: ", absl::StrJoin(record_.voters, " ")));
  return absl::OkStatus();
}

}  // namespace quorate::tools
