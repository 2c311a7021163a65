#include "tools/drill/outage/acts.h"

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "coord/base/status_macros.h"
#include "tools/common/failure.h"
#include "tools/drill/claims.h"
#include "tools/drill/outage/claims.h"
#include "tools/drill/outage/facts.h"
#include "tools/drill/outage/lessons.h"
#include "tools/drill/outage/scene.h"
#include "tools/drill/record.h"
#include "tools/drill/schedule.h"

namespace quorate::tools {
namespace {

// Minimum durations of normal operation and of the split brain.
constexpr absl::Duration kCalm = absl::Seconds(3);
constexpr absl::Duration kTrouble = absl::Seconds(8);
// A broker connects to a random member, and four of the seven are new. The
// probability that it misses them this many times is below 1e-14.
constexpr int kMostRestarts = 40;

// The opening of acts one and three: normal operation, then the mistake.
absl::Status AddMembersAtOnce(const Production& production, Scene& scene) {
  scene.Mark(absl::StrCat("producers write at a steady rate; broker ",
                          scene.Controller(), " is the controller"));
  RETURN_IF_ERROR(production.patience.Wait(kCalm));
  RETURN_IF_ERROR(scene.AwaitFlow());
  scene.Mark("four empty members start at once, each listing all seven");
  return scene.runner().Play();
}

absl::Status CountDeadLetters(Scene& scene, ActFacts& act) {
  ASSIGN_OR_RETURN(act.queue.taken, scene.mailroom().Waiting());
  act.queue.left = act.queue.taken;
  return absl::OkStatus();
}

// Chooses the broker that acts one and three restart. It leads a partition, so
// its restart makes producers retry, with or without the rules.
absl::StatusOr<int> ChooseBrokerToRestart(Scene& scene) {
  RETURN_IF_ERROR(scene.AwaitWhole(/*with_topic=*/true));
  const int id = scene.OtherBrokers().back();
  scene.Mark(
      absl::StrCat("broker ", id,
                   ", a partition leader, restarts with all seven addresses"));
  return id;
}

// Restarts a broker until it connects to the second ensemble. Returns its id.
absl::StatusOr<int> MisleadBroker(const Production& production, Scene& scene,
                                  ActFacts& act) {
  ASSIGN_OR_RETURN(const int id, ChooseBrokerToRestart(scene));
  while (act.broker_restarts < kMostRestarts) {
    ++act.broker_restarts;
    ASSIGN_OR_RETURN(const Belief belief,
                     scene.RestartBroker(id, scene.Endpoints(1, kAllMembers)));
    if (belief.state == "controls") {
      scene.Mark(absl::StrCat("broker ", id,
                              " reaches the second ensemble, sees no other "
                              "broker and becomes a second controller"));
      return id;
    }
    production.timeline.Say(
        absl::StrCat("broker ", id,
                     " reached the original ensemble and is restarted again"));
    RETURN_IF_ERROR(scene.AwaitWhole(/*with_topic=*/true));
  }
  return TimeoutError(absl::StrCat("broker ", id,
                                   " did not reach the second ensemble in ",
                                   kMostRestarts, " restarts"));
}

// Act one. Returns the id of the second controller.
absl::StatusOr<int> Outage(const Production& production, Scene& scene,
                           ActFacts& act) {
  RETURN_IF_ERROR(AddMembersAtOnce(production, scene));
  scene.UpdateLanes();
  std::vector<TimelineEntry> leaders;
  for (const TreeLook& look : scene.record().trees) {
    if (!IsNewcomer(look.leader)) continue;
    leaders.push_back(
        {FirstSeen(act, look.leader, {"leads"})
             .value_or(production.timeline.NowMs()),
         absl::StrCat("member ", look.leader, " is a second leader; its tree ",
                      look.has_old_data ? "has the old data" : "is empty")});
  }
  scene.MarkAll(leaders);
  ASSIGN_OR_RETURN(const int misled, MisleadBroker(production, scene, act));
  RETURN_IF_ERROR(production.patience.Wait(kTrouble));
  RETURN_IF_ERROR(scene.AwaitEvidence(
      {OutageClaim::kTwoControllers, OutageClaim::kConflictingMetadata,
       OutageClaim::kSavedByRetry, OutageClaim::kDeadLettered}));
  if (Judge(OutageClaim::kConflictingMetadata, act).met) {
    const WriteSums sums = SumUp(act.writes);
    scene.Mark(absl::StrCat(
        "the controllers give clients conflicting metadata, so ",
        sums.failed_at_first(),
        " writes have failed so far, and a retry saved ", sums.by_retry));
  }
  RETURN_IF_ERROR(scene.FinishWrites());
  RETURN_IF_ERROR(CountDeadLetters(scene, act));
  scene.Mark(absl::StrCat("all lines of this act are sent; ", act.queue.taken,
                          " are in the dead letter queue"));
  RETURN_IF_ERROR(scene.runner().Account());
  return misled;
}

// Act two.
absl::Status Recovery(Scene& scene, int misled, const ActFacts& outage,
                      ActFacts& act) {
  scene.Mark("the operator goes back to the list of three members");
  for (uint64_t id = kOldMembers + 1; id <= kAllMembers; ++id) {
    RETURN_IF_ERROR(scene.members().Stop(id));
  }
  scene.Mark("the members of the second ensemble are stopped");
  ASSIGN_OR_RETURN(
      const Belief belief,
      scene.RestartBroker(misled, scene.Endpoints(1, kOldMembers)));
  scene.Mark(absl::StrCat(
      "broker ", misled,
      " restarts with the three addresses and follows controller ", belief.whom,
      "; the producers that it misled find the topic again"));
  RETURN_IF_ERROR(scene.AwaitWhole(/*with_topic=*/true));
  scene.Mark(absl::StrCat("broker ", scene.Controller(),
                          " is the only controller and all replicas are in "
                          "sync"));
  RETURN_IF_ERROR(scene.WithholdAcknowledgement());
  RETURN_IF_ERROR(scene.FinishWrites());
  const int64_t duplicates = scene.mailroom().Duplicates();
  ASSIGN_OR_RETURN(act.queue, scene.mailroom().Replay());
  scene.Mark(absl::StrCat(act.queue.replayed, " of ", act.queue.taken,
                          " dead letters are replayed: act 1 left ",
                          outage.queue.taken, ", and this act added ",
                          act.queue.taken - outage.queue.taken));
  RETURN_IF_ERROR(scene.AwaitProcessed(outage));
  RETURN_IF_ERROR(scene.AwaitProcessed(act));
  RETURN_IF_ERROR(scene.AwaitDuplicate(duplicates));
  scene.Mark(
      absl::StrCat("the consumer has processed every message; it skipped ",
                   act.queue.duplicates, " that it had seen before"));
  return absl::OkStatus();
}

absl::Status OutageAndRecovery(const Production& production, Scene& scene,
                               ActFacts& outage, ActFacts& recovery) {
  RETURN_IF_ERROR(scene.Raise());
  scene.BeginAct(outage);
  const absl::StatusOr<int> misled = Outage(production, scene, outage);
  absl::Status status = misled.status();
  status.Update(scene.EndAct());
  RETURN_IF_ERROR(status);

  scene.BeginAct(recovery);
  status = Recovery(scene, *misled, outage, recovery);
  status.Update(status.ok() ? scene.EndAct({OutageClaim::kOneAgain})
                            : scene.EndAct());
  RETURN_IF_ERROR(status);
  ASSIGN_OR_RETURN(outage.in_the_end, scene.Processed(outage));
  ASSIGN_OR_RETURN(recovery.in_the_end, scene.Processed(recovery));
  return absl::OkStatus();
}

// Names the rules that have stopped the hurried growth, each with a
// request that it refused.
void MarkRules(const Timeline& timeline, Scene& scene, const ActFacts& act) {
  scene.UpdateLanes();
  const Record& record = scene.record();
  std::vector<TimelineEntry> marks;
  if (Judge(Claim::kNewcomersWait, record).met) {
    marks.push_back(
        {FirstSeen(act, kOldMembers + 1, {"learner"})
             .value_or(timeline.NowMs()),
         "rule 2 (no self-start) and rule 3 (unanimous bootstrap): empty "
         "members cannot vote, and a new ensemble needs all of its founders, "
         "so the four elect no leader and join as learners"});
  }
  std::map<uint32_t, const Ask*> refused;
  for (const Ask& ask : record.asks) {
    if (!ask.refusal || ask.refusal->rule == 0) continue;
    const Ask*& shown = refused[ask.refusal->rule];
    // The last request, made when every learner was ready, is the telling one.
    if (shown == nullptr || ask.ready) shown = &ask;
  }
  for (const Ask& ask : record.asks) {
    if (!ask.refusal || refused[ask.refusal->rule] != &ask) continue;
    marks.push_back(
        {ask.at_ms,
         absl::StrCat("rule ", ask.refusal->rule, " (", ask.refusal->rule_name,
                      ") refused \"", ask.what, "\": ", ask.refusal->message)});
  }
  scene.MarkAll(marks);
}

// Act three. It restarts the broker as often as act one did.
absl::Status WithRules(const Production& production, Scene& scene, int restarts,
                       ActFacts& act) {
  RETURN_IF_ERROR(AddMembersAtOnce(production, scene));
  MarkRules(production.timeline, scene, act);
  ASSIGN_OR_RETURN(const int id, ChooseBrokerToRestart(scene));
  for (; act.broker_restarts < restarts; ++act.broker_restarts) {
    RETURN_IF_ERROR(
        scene.RestartBroker(id, scene.Endpoints(1, kAllMembers)).status());
    RETURN_IF_ERROR(scene.AwaitWhole(/*with_topic=*/true));
  }
  scene.Mark(absl::StrCat("after ", CountOf(restarts, "restart"), ", broker ",
                          id,
                          " is still in the original ensemble, unlike in act "
                          "1, and follows controller ",
                          scene.Controller()));
  RETURN_IF_ERROR(scene.runner().Grow());
  scene.UpdateLanes();
  std::vector<TimelineEntry> joints;
  for (const JointConfiguration& joint : scene.record().joints) {
    joints.push_back({TimeOf(joint, act).value_or(production.timeline.NowMs()),
                      Describe(joint)});
  }
  production.timeline.Highlight(joints);
  scene.Mark(absl::StrCat("the ensemble has grown to ",
                          scene.record().voters.size(),
                          " voters, one at a time, as cluster apply does it"));
  RETURN_IF_ERROR(scene.FinishWrites());
  RETURN_IF_ERROR(scene.AwaitProcessed(act));
  scene.Mark("the consumer has processed every message");
  RETURN_IF_ERROR(CountDeadLetters(scene, act));
  return scene.runner().Account();
}

void AddFindings(ActFacts& act, const std::vector<Claim>& of_ensemble,
                 const std::vector<OutageClaim>& of_brokers) {
  for (const Claim claim : of_ensemble) {
    act.findings.push_back(Judge(claim, act.record));
  }
  for (const OutageClaim claim : of_brokers) {
    act.findings.push_back(Judge(claim, act));
  }
}

}  // namespace

absl::Status PlayUnsafeActs(const Production& production,
                            const std::string& directory,
                            std::vector<ActFacts>& acts) {
  acts.push_back(
      {.number = 1,
       .title = "the outage, without the rules",
       .story =
           "Each member trusts the list it was started with "
           "(--unsafe-static-membership), each broker trusts any ensemble "
           "(--unsafe-no-ensemble-pin), and clients trust any broker. "
           "Four empty members are added at once. Epochs cannot stop a second "
           "controller, because a second ensemble counts its own."});
  acts.push_back(
      {.number = 2,
       .title = "the recovery",
       .story = "The operator stops the second ensemble, restarts the misled "
                "broker with the correct addresses, and replays the dead "
                "letter queue. The producers keep writing throughout."});
  ActFacts& outage = acts[acts.size() - 2];
  ActFacts& recovery = acts.back();
  Scene scene(production, Mode::kLists, directory);
  absl::Status status = OutageAndRecovery(production, scene, outage, recovery);
  AddFindings(outage, Quick().lists,
              {OutageClaim::kTwoControllers, OutageClaim::kConflictingMetadata,
               OutageClaim::kWritesFailed, OutageClaim::kSavedByRetry,
               OutageClaim::kDeadLettered, OutageClaim::kNoneFailed,
               OutageClaim::kNoneTwice, OutageClaim::kExactlyOnce});
  AddFindings(recovery, {},
              {OutageClaim::kOneAgain, OutageClaim::kQueueDrained,
               OutageClaim::kDuplicateSkipped, OutageClaim::kNoneFailed,
               OutageClaim::kExactlyOnce});
  return status;
}

absl::Status PlaySafeAct(const Production& production,
                         const std::string& directory,
                         std::vector<ActFacts>& acts) {
  acts.push_back(
      {.number = 3,
       .title = "the same mistake, with the rules",
       .story = "The four new members cannot elect a leader of their own. They "
                "join as learners, which replicate but do not vote, and the "
                "leader refuses to promote them at once. The ensemble then "
                "grows safely, through joint configurations in which both the "
                "old and the new voters must form a majority."});
  ActFacts& act = acts.back();
  Scene scene(production, Mode::kRules, directory);
  absl::Status status = scene.Raise();
  if (status.ok()) {
    scene.BeginAct(act);
    status = WithRules(production, scene, acts.front().broker_restarts, act);
    status.Update(scene.EndAct());
    act.in_the_end = act.processed;
  }
  AddFindings(act, Quick().rules,
              {OutageClaim::kJointSteps, OutageClaim::kOneController,
               OutageClaim::kNeverDeadLettered, OutageClaim::kWritesGoOn,
               OutageClaim::kExactlyOnce});
  return status;
}

}  // namespace quorate::tools
