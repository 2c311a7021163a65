// What a run has shown, as its reports tell it.

#include <cstddef>
#include <cstdint>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/string_view.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/verdict.h"
#include "tests/faults/report/facts.h"
#include "tests/faults/report/html.h"
#include "tests/faults/report/seconds.h"
#include "tests/faults/report/summary.h"
#include "tests/faults/report/violation.h"
#include "tools/common/console.h"

namespace quorate::faults {
namespace {

using ::testing::ElementsAre;
using ::testing::EndsWith;
using ::testing::HasSubstr;
using ::testing::Not;

RunFacts Sample() {
  WorkloadFacts registers = {
      .workload = "registers", .ok = 1'200, .refused = 3, .unknown = 4};
  for (const int64_t us : {903, 903, 40'000}) registers.latencies.Add(us);
  const RoundFacts first = {
      .number = 1,
      .seed = 7,
      .end_ms = 60'000,
      .seconds = {{.at_ms = 0, .ok = 20, .median_us = 900, .p99_us = 40'000}},
      .workloads = {registers},
      .faults = {{"kill", "leader 2 is killed", true, 5'000, 8'000},
                 {"damage", "busy", false, 9'000, 9'000}},
      .reigns = {{0, 3, 2}, {6'000, 4, 1}},
      .configuration_changes = 2};
  RoundFacts second = first;
  second.number = 2;
  second.seed = 8;
  second.reigns = {{60'000, 4, 1}, {70'000, 6, 3}};
  RunFacts facts = {.when = "today",
                    .command = "tools/faults --seed 7",
                    .seed = 7,
                    .members = 3,
                    .duration_ms = 120'000};
  facts.Add(first);
  facts.Add(std::move(second));
  return facts;
}

RunFacts Broken() {
  RunFacts facts = Sample();
  WorkloadFacts& workload = facts.rounds[1].workloads[0];
  facts.began = 900'000'000;
  workload.verdict =
      Illegal("a stale <read>", {4, 9},
              {{{5, 907'000'000, 907'001'000, Outcome::kOk, 3},
                "read",
                "<old>",
                /*is_culprit=*/true},
               {{1, 906'000'000, 906'500'000, Outcome::kOk}, "set", "OK"}});
  workload.excerpt = {"{\"a\": 1}"};
  facts.kept = "out/faults";
  return facts;
}

std::string Printed(const RunFacts& facts) {
  std::ostringstream out;
  std::ostringstream err;
  PrintSummary(facts, tools::Console{out, err});
  return out.str();
}

size_t CountOf(absl::string_view text, absl::string_view part) {
  size_t count = 0;
  for (size_t at = text.find(part); at != absl::string_view::npos;
       at = text.find(part, at + 1)) {
    ++count;
  }
  return count;
}

TEST(FactsTest, SumsAreOverAllRounds) {
  const RunFacts facts = Sample();
  ASSERT_EQ(SumsOf(facts).size(), 1u);
  EXPECT_EQ(SumsOf(facts)[0].ok, 2'400);
  EXPECT_EQ(SumsOf(facts)[0].checked, 2);
  EXPECT_EQ(SumsOf(facts)[0].per_second, 1'200);
  EXPECT_EQ(SumsOf(facts)[0].median_us, 903);
  EXPECT_EQ(SumsOf(facts)[0].p99_us, 40'000);
  ASSERT_EQ(FaultSumsOf(facts).size(), 2u);
  EXPECT_EQ(FaultSumsOf(facts)[0].fault, "damage");
  EXPECT_EQ(FaultSumsOf(facts)[0].left_out, 2);
  EXPECT_EQ(FaultSumsOf(facts)[1].struck, 2);
  EXPECT_EQ(FaultSumsOf(facts)[1].duration_ms, 6'000);
  // A reign that goes on into the next round is one election.
  EXPECT_EQ(ElectionsOf(facts), 3);
  EXPECT_EQ(ConfigurationChangesOf(facts), 4);
}

TEST(FactsTest, EverythingThatGoesWrongFailsTheRun) {
  EXPECT_TRUE(Sample().ok());
  EXPECT_FALSE(RunFacts().ok());  // nothing was tried
  EXPECT_FALSE(Broken().ok());
  RunFacts undecided = Sample();
  undecided.rounds[0].workloads[0].verdict.answer = Answer::kUnknown;
  EXPECT_FALSE(undecided.ok());
  RunFacts crashed = Sample();
  crashed.rounds[0].troubles = {"member 1 has ended by itself"};
  EXPECT_FALSE(crashed.ok());
  RunFacts leaking = Sample();
  leaking.leaks = {{"member 1", "memory", {1, 2}, true}};
  EXPECT_FALSE(leaking.ok());
}

TEST(SecondsTest, SortsOperationsByWhenTheyBegan) {
  const auto seconds = SecondsOf({{1'500'000, 400, Outcome::kOk},
                                  {1'900'000, 900'000, Outcome::kUnknown},
                                  {1'100'000, 200, Outcome::kOk},
                                  {3'000'000, 5, Outcome::kFailed}},
                                 1'000'000);
  ASSERT_EQ(seconds.size(), 3u);
  EXPECT_EQ(seconds[0].ok, 2);
  EXPECT_EQ(seconds[0].unknown, 1);
  EXPECT_EQ(seconds[0].median_us, 400);
  EXPECT_EQ(seconds[0].max_us, 900'000);
  EXPECT_EQ(seconds[1].at_ms, 1'000);
  EXPECT_EQ(seconds[1].ok, 0);
  EXPECT_EQ(seconds[2].refused, 1);
}

TEST(SummaryTest, SaysWhetherAllIsWell) {
  const std::string good = Printed(Sample());
  EXPECT_TRUE(absl::StrContains(good, "registers  2,400")) << good;
  EXPECT_TRUE(absl::StrContains(good, "1200.0")) << good;  // a second
  EXPECT_TRUE(absl::StrContains(good, "0.9 ms")) << good;
  EXPECT_TRUE(absl::StrContains(good, "40.0 ms")) << good;
  EXPECT_TRUE(absl::StrContains(good, "3 elections")) << good;
  EXPECT_TRUE(absl::EndsWith(good, "OK\n")) << good;
  const std::string bad = Printed(Broken());
  EXPECT_THAT(bad, HasSubstr(R"(
round 2 (seed 8), registers: a stale <read>.
client                call  answer  from      to
client 1              set   OK      6.0000 s  6.5000 s
client 5 at member 3  read  <old>   7.0000 s  7.0010 s
The call in red is the one that breaks the check.
Fault in force: kill, 5.0 s to 8.0 s (leader 2 is killed)
)"));
  EXPECT_TRUE(absl::StrContains(bad, "VIOLATED\n")) << bad;
  EXPECT_TRUE(absl::StrContains(bad, "tools/faults --seed 7")) << bad;
}

TEST(SummaryTest, JsonHasTheVerdictOfEachWorkload) {
  const tools::Json json = SummaryJson(Broken());
  EXPECT_FALSE(json["ok"].get<bool>());
  EXPECT_EQ(json["workloads"]["registers"]["violated"], 1);
  EXPECT_EQ(json["workloads"]["registers"]["per_second"], 1'200);
  EXPECT_EQ(json["workloads"]["registers"]["median_us"], 903);
  EXPECT_EQ(json["workloads"]["registers"]["p99_us"], 40'000);
  EXPECT_EQ(json["rounds"][1]["workloads"][0]["verdict"], "illegal");
  EXPECT_EQ(json["rounds"][0]["faults"][0]["what"], "leader 2 is killed");
}

TEST(HtmlTest, IsOnePageThatNeedsNothingElse) {
  const std::string page = HtmlReport(Broken());
  EXPECT_TRUE(absl::StartsWith(page, "<!DOCTYPE html>"));
  EXPECT_FALSE(absl::StrContains(page, "http"));
  EXPECT_FALSE(absl::StrContains(page, "<script"));
  EXPECT_TRUE(absl::StrContains(page, "a stale &lt;read&gt;"));
  EXPECT_EQ(CountOf(page, "<svg"), 3u);
  // One that struck is in the chart of each round, one that did not is not.
  EXPECT_TRUE(absl::StrContains(page, "kill: leader 2 is killed"));
  EXPECT_FALSE(absl::StrContains(page, "damage: busy"));
}

TEST(OmissionsTest, NamesFaultsThatDidNotStrikeAndWorkloadsWithoutAnAnswer) {
  using Lines = std::vector<std::string>;
  RoundFacts round;
  EXPECT_EQ(OmissionsOf(round, {}).size(), 1u);
  round.faults = {{"kill", "member 1", true}, {"bridge", "too few", false}};
  EXPECT_EQ(OmissionsOf(round, {"kill"}), Lines{});
  round.workloads = {{.workload = "locks"}, {.workload = "multi", .ok = 1}};
  EXPECT_EQ(OmissionsOf(round, {"kill", "bridge", "kill"}),
            (Lines{"the fault bridge did not strike: too few",
                   "the fault kill did not strike: the round ended before it",
                   "the workload locks got no answer"}));
}

TEST(SummaryTest, AnInterruptedRunNeitherPassesNorHidesAViolation) {
  for (const bool is_broken : {false, true}) {
    RunFacts facts = is_broken ? Broken() : Sample();
    facts.was_interrupted = true;
    EXPECT_FALSE(SummaryJson(facts)["ok"].get<bool>());
    EXPECT_THAT(Printed(facts), HasSubstr("\nINTERRUPTED"));
    EXPECT_THAT(Printed(facts), Not(HasSubstr("\nOK")));
    EXPECT_EQ(absl::StrContains(Printed(facts), "VIOLATED"), is_broken);
    EXPECT_THAT(HtmlReport(facts), HasSubstr("Interrupted:"));
    EXPECT_EQ(absl::StrContains(HtmlReport(facts), "Violated:"), is_broken);
  }
}

TEST(SummaryTest, ARunThatIsTooBusyNeitherPassesNorHidesAViolation) {
  for (const bool is_broken : {false, true}) {
    RunFacts facts = is_broken ? Broken() : Sample();
    facts.rounds[0].workloads[0].verdict.answer = Answer::kTooBusy;
    facts.rounds[0].unjudged = {{"registers: slow", 0.07}};
    const tools::Json json = SummaryJson(facts);
    EXPECT_FALSE(json["ok"].get<bool>());
    EXPECT_EQ(json["too_busy"].get<bool>(), !is_broken);
    EXPECT_EQ(json["workloads"]["registers"]["violated"], is_broken ? 1 : 0);
    const std::string text = Printed(facts);
    EXPECT_THAT(text, HasSubstr("at 7 % of a processor: registers: slow"));
    EXPECT_THAT(text, Not(HasSubstr("\nOK")));
    EXPECT_EQ(absl::StrContains(text, "VIOLATED"), is_broken);
    EXPECT_EQ(absl::StrContains(text, "TOO BUSY"), !is_broken);
    EXPECT_THAT(HtmlReport(facts), HasSubstr("at 7 % of a processor"));
    EXPECT_EQ(absl::StrContains(HtmlReport(facts), "Violated:"), is_broken);
  }
}

TEST(SummaryTest, OnlyARejectedHistoryFindsAPlantedBug) {
  RunFacts facts = Broken();
  facts.planted_bug = "stale-reads";
  EXPECT_THAT(Printed(facts),
              EndsWith("was FOUND in round 2, by: registers.\n"));
  for (const Answer answer : {Answer::kUnknown, Answer::kOk}) {
    facts.rounds[1].workloads[0].verdict = {.answer = answer};
    EXPECT_THAT(Printed(facts), EndsWith("stale-reads was NOT FOUND.\n"));
  }
}

TEST(SummaryTest, SaysWhatAPlantedBugBreaks) {
  RunFacts facts = Broken();
  facts.planted_bug = "stale-reads";
  facts.what_is_broken = "A <defence> is off.";
  facts.was_interrupted = true;
  EXPECT_THAT(Printed(facts),
              HasSubstr(": A <defence> is off.\nThe planted bug"));
  const std::string page = HtmlReport(facts);
  const size_t first_box = page.find("<div class=\"verdict");
  EXPECT_THAT(
      page.substr(first_box, page.find("</div>", first_box) - first_box),
      HasSubstr("A &lt;defence&gt; is off."));
}

TEST(ViolationTest, ShowsTheLastCallsAndTheFaultsNearThem) {
  RoundFacts round = {.workloads = {{.verdict = Illegal("why", {})}},
                      .faults = {{"early", "a", true, 1'000, 2'000},
                                 {"recent", "b", true, 16'000, 17'000},
                                 {"left-out", "c", false, 20'000, 20'000},
                                 {"late", "d", true, 21'000, 22'000}}};
  round.workloads[0].verdict.calls.assign(12, {Call::By(1, 20'000'000)});
  const Violation violation = ViolationsOf(round, 0).at(0);
  EXPECT_THAT(violation.notes,
              ElementsAre(HasSubstr("No single call"),
                          "Earlier calls that are not shown: 2",
                          "Fault just ended: recent, 16.0 s to 17.0 s (b)"));
  EXPECT_THAT(CallCells(violation.calls.at(9)),
              ElementsAre("client 1", "", "no answer", "20.0000 s", "-"));
}

TEST(HtmlTest, MarksAViolationAndDrawsALaneForEachClient) {
  const std::string page = HtmlReport(Broken());
  EXPECT_EQ(CountOf(page, "class=\"violation\""), 1u);
  EXPECT_EQ(CountOf(page, "class=\"lane\""), 2u);
  EXPECT_THAT(page, HasSubstr("read: &lt;old&gt;"));
  EXPECT_THAT(page, Not(HasSubstr("<old>")));
}

TEST(HtmlTest, PaintsTheCulpritBeforeTheTablesOfTheRun) {
  RunFacts facts = Broken();
  const std::string page = HtmlReport(facts);
  EXPECT_EQ(CountOf(page, "class=\"culprit\""), 2u);  // its row and its bar
  EXPECT_LT(page.find("<tr class=\"culprit\"><td>client 5"),
            page.find("<h2>Workloads"));
  EXPECT_EQ(CountOf(page, "class=\"suspect\""), 0u);
}

TEST(HtmlTest, MarksTheGroupUnlessTheCheckerHasProvedOneCallWrong) {
  RunFacts facts = Broken();
  std::vector<DescribedCall>& calls =
      facts.rounds[1].workloads[0].verdict.calls;
  calls[0].is_culprit = false;
  const std::string page = HtmlReport(facts);
  EXPECT_EQ(CountOf(page, "class=\"culprit\""), 0u);
  EXPECT_EQ(CountOf(page, "class=\"suspect\""), 4u);  // two rows, two bars
  EXPECT_THAT(page, HasSubstr("No single call can be blamed"));
  EXPECT_THAT(Printed(facts), HasSubstr("No single call can be blamed"));
  calls.pop_back();
  EXPECT_EQ(CountOf(HtmlReport(facts), "class=\"culprit\""), 2u);
}

TEST(HtmlTest, ShowsWhenAConfigurationWasJoint) {
  RunFacts facts = Sample();
  EXPECT_THAT(HtmlReport(facts), Not(HasSubstr("Joint configuration")));
  facts.rounds[0].joint_periods = {
      {.member = 2, .version = 5, .from_ms = 4'000, .to_ms = 9'000}};
  const std::string page = HtmlReport(facts);
  EXPECT_THAT(page, HasSubstr("Joint configuration"));
  EXPECT_THAT(page, HasSubstr("v5 is joint at member 2, from 4.0 s to 9.0 s"));
}

TEST(HtmlTest, NamesTheOldAndTheNewVotersOfAJointConfiguration) {
  RunFacts facts = Sample();
  facts.rounds[0].joint_periods = {
      {.member = 2, .version = 5, .old_voters = {1, 2, 3}, .new_voters = {2}}};
  EXPECT_THAT(HtmlReport(facts),
              HasSubstr("at member 2: old {1 2 3}, new {2}<"));
  const tools::Json json = SummaryJson(facts)["rounds"][0]["joint_periods"][0];
  EXPECT_EQ(json["old_voters"].dump(), "[1,2,3]");
  EXPECT_EQ(json["new_voters"].dump(), "[2]");
}

// Returns the attribute `y` of the bar whose tooltip begins with `tooltip`.
std::string TopOfBar(const std::string& page, const std::string& tooltip) {
  const size_t title = page.find("<title>" + tooltip);
  EXPECT_NE(title, std::string::npos) << tooltip;
  const size_t value = page.rfind(" y=\"", title) + 4;
  return page.substr(value, page.find('"', value) - value);
}

TEST(HtmlTest, DrawsAnOldLeaderBesideItsSuccessor) {
  RunFacts facts = Sample();
  facts.rounds[0].leader_periods = {
      {0, 3, 2, 8'000}, {6'000, 4, 1, 20'000}, {21'000, 5, 3, 60'000}};
  const std::string page = HtmlReport(facts);
  const std::string old =
      TopOfBar(page, "member 2, epoch 3, from 0.0 s to 8.0");
  EXPECT_NE(TopOfBar(page, "member 1, epoch 4, from 6.0 s"), old);
  EXPECT_EQ(TopOfBar(page, "member 3, epoch 5"), old);
  EXPECT_THAT(page, HasSubstr("<p>From 6.0 s to 8.0 s, member 2 was still in "
                              "office beside its successor, member 1. This "
                              "alone is no violation"));
}

TEST(HtmlTest, ExcusesNoLeaderInAViolatedRound) {
  RunFacts facts = Broken();
  facts.rounds[1].leader_periods = {{0, 3, 2, 8'000}, {6'000, 4, 1, 9'000}};
  const std::string page = HtmlReport(facts);
  EXPECT_THAT(page, HasSubstr("member 1. This round was violated"));
  EXPECT_THAT(page, Not(HasSubstr("no violation")));
  facts.rounds[0].leader_periods = facts.rounds[1].leader_periods;
  EXPECT_EQ(CountOf(HtmlReport(facts), "no violation"), 1u);
}

TEST(HtmlTest, ExcusesOnlyALeaderOfAnOlderEpoch) {
  RunFacts facts = Sample();
  facts.rounds[0].leader_periods = {{0, 3, 2, 5'000}, {6'000, 4, 1, 9'000}};
  EXPECT_THAT(HtmlReport(facts), Not(HasSubstr("no violation")));
  facts.rounds[0].leader_periods = {{0, 3, 2, 8'000}, {6'000, 3, 1, 9'000}};
  EXPECT_THAT(HtmlReport(facts), Not(HasSubstr("no violation")));
}

TEST(HtmlTest, HasARowForTheControllerWheneverBrokersTakePart) {
  RunFacts facts = Sample();
  EXPECT_THAT(HtmlReport(facts), Not(HasSubstr("Controller of the brokers")));
  facts.brokers = 3;
  EXPECT_EQ(CountOf(HtmlReport(facts), "Controller of the brokers"), 2u);
  EXPECT_THAT(HtmlReport(facts), HasSubstr("elections in the ensemble"));
}

TEST(HtmlTest, DrawsTwoControllersAtATime) {
  RunFacts facts = Sample();
  facts.brokers = 3;
  facts.rounds[0].controller_periods = {
      {0, 1, 2, 8'000}, {6'000, 2, 1, 20'000}, {21'000, 3, 3, 60'000}};
  const std::string page = HtmlReport(facts);
  const std::string old =
      TopOfBar(page, "broker 2, epoch 1, from 0.0 s to 8.0");
  EXPECT_NE(TopOfBar(page, "broker 1, epoch 2, from 6.0 s"), old);
  EXPECT_EQ(TopOfBar(page, "broker 3, epoch 3"), old);
  EXPECT_EQ(SummaryJson(facts)["rounds"][0]["controller_periods"][0].dump(),
            R"({"from_ms":0,"epoch":1,"broker":2,"to_ms":8000})");
}

TEST(SummaryTest, CountsTheRefusedCommandsOfAllRounds) {
  RunFacts facts = Sample();
  facts.brokers = 3;
  EXPECT_THAT(Printed(facts), Not(HasSubstr("deposed")));
  EXPECT_THAT(HtmlReport(facts), Not(HasSubstr("deposed")));
  facts.rounds[0].refusals = {{.at_ms = 9'000, .broker = 2, .commands = 1}};
  facts.rounds[1].refusals = {{.at_ms = 9'000, .broker = 3, .commands = 2}};
  EXPECT_THAT(Printed(facts), EndsWith("that the brokers refused: 3\nOK\n"));
  EXPECT_EQ(SummaryJson(facts)["refused_commands"], 3);
  const std::string page = HtmlReport(facts);
  EXPECT_THAT(page, HasSubstr("The brokers refused 3 commands"));
  EXPECT_THAT(page, HasSubstr("broker 2 refused 1 command of a deposed"));
}

TEST(SummaryTest, JsonListsReignsAndLeaderPeriodsSeparately) {
  RunFacts facts = Sample();
  facts.rounds[0].reigns = {{0, 3, 2, 5'900}};
  facts.rounds[0].leader_periods = {{0, 3, 2, 8'000}};
  const tools::Json round = SummaryJson(facts)["rounds"][0];
  EXPECT_EQ(round["reigns"].dump(),
            R"([{"from_ms":0,"epoch":3,"leader":2,"to_ms":5900}])");
  EXPECT_EQ(round["leader_periods"].dump(),
            R"([{"from_ms":0,"epoch":3,"leader":2,"to_ms":8000}])");
}

TEST(HtmlTest, CountsOneRoundInTheSingular) {
  RunFacts facts = Sample();
  EXPECT_THAT(HtmlReport(facts), HasSubstr("<b>2</b><span>rounds<"));
  facts.rounds.pop_back();
  EXPECT_THAT(HtmlReport(facts), HasSubstr("<b>1</b><span>round<"));
}

TEST(HtmlTest, ShowsNoServiceOfMembersThatStayDead) {
  RunFacts facts = Sample();
  facts.rounds[0].has_recovered = true;
  facts.rounds[1].leader_periods = {{.epoch = 9, .leader = 2, .to_ms = 5'000}};
  const std::string page = HtmlReport(facts);
  EXPECT_THAT(page, HasSubstr("member 2, epoch 9, from 0.0 s to 5.0 s"));
  EXPECT_THAT(page, HasSubstr("seed 7; served again"));
  EXPECT_THAT(page, HasSubstr("seed 8; not recovered"));
}

}  // namespace
}  // namespace quorate::faults
