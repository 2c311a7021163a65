#include "tests/scenarios/player/harm_judge.h"

#include <string>

#include "absl/strings/str_cat.h"
#include "coord/base/check.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/scenarios/player/runner.h"

namespace quorate::scenarios {
namespace {

using consensus::Rule;

// The verdict of the last run.
std::string Judged(const std::string& commands, const RuleSet& without = {}) {
  const Comparison result = CompareRuns(
      {"x.txt", "# A test.\n" + commands + "\nheal-and-converge\n----\n"},
      without);
  return result.failure ? Describe(*result.failure)
                        : Verdict(result.runs.back());
}

TEST(HarmJudge, AcceptsElectionsRefusalsAndUnacknowledgedLosses) {
  for (const std::string faults :
       {"crash 1", "isolate 1\npropose 1 x", "pause 1", "fill-disk 1",
        "write 2 x", "remove 2 3", "founder 4 of 4"}) {
    EXPECT_EQ(Judged("ensemble 3\nwrite 1 a\n" + faults + "\nrun 5s\nread 2"),
              "no harm")
        << faults;
  }
}

TEST(HarmJudge, AcceptsAQuietEnsembleWithoutAnyOneRule) {
  for (int rule = 1; rule < consensus::kRuleCount; ++rule) {
    // A majority would found the ensemble, and rule 3 still refuses the rest.
    if (static_cast<Rule>(rule) == Rule::kUnanimousBootstrap) continue;
    EXPECT_EQ(
        Judged("ensemble 5\nwrite 1 x\nread 2", {static_cast<Rule>(rule)}),
        "no harm")
        << rule;
  }
}

TEST(HarmJudge, FindsAnOutageWhateverCausesIt) {
  for (const std::string faults :
       {"crash 2 3", "pause 1 2 3", "isolate 1 2", "drop all",
        "fill-disk 2\nfill-disk 3", "drop proposals\npropose 1 x",
        "founder 4 of 4\ncrash 1 2 3"}) {
    EXPECT_THAT(Judged("ensemble 3\n" + faults + "\nrun 6s"),
                testing::MatchesRegex("no write was possible for [567] s"))
        << faults;
  }
}

TEST(HarmJudge, FindsAnOutageThatTheClosingRepairCutsShort) {
  for (const std::string faults :
       {"crash 2 3", "isolate 1 2", "drop all\nrun 200ms",
        "drop proposals\nwrite 1 x", "fail-sync 2\nfail-sync 3",
        "only-candidate 1\ncrash 1"}) {
    EXPECT_EQ(Judged("ensemble 3\n" + faults),
              "no write was possible when the script ended")
        << faults;
  }
}

TEST(HarmJudge, FindsABriefLossOfTheQuorum) {
  // The first write after the repair takes another millisecond.
  const std::string script = "ensemble 3\nisolate 1 2\nrun 300ms\nmend-network";
  EXPECT_EQ(Judged(script), "no write was possible for 301 ms");
  EXPECT_EQ(
      Judged(script + "\nrun 1s\npause 2 3"),
      "no write was possible for 301 ms, and again when the script ended");
  EXPECT_EQ(Judged("ensemble 2\nrun 70ms\nrestart 1\nrun 2s"), "no harm");
}

TEST(HarmJudge, FindsAnOutageInWhichNoClientOfTheScriptWrites) {
  EXPECT_EQ(Judged("ensemble 3\ndrop proposals\nrun 10s\nwrite 1 "
                   "x\nstop-dropping\nrun 2s"),
            "no write was possible for 12 s");
}

TEST(HarmJudge, FindsAnOutageThatBeginsDuringAWait) {
  // The leader commits until it misses its followers and steps down.
  EXPECT_THAT(Judged("ensemble 3\ndrop pre-vote\ndrop heartbeat\nrun "
                     "8s\nstop-dropping\nrun 2s"),
              testing::MatchesRegex("no write was possible for [5-8] s"));
}

std::string Repeated(int times, const std::string& commands) {
  std::string script = "ensemble 3\n";
  for (int i = 0; i < times; ++i) script += commands;
  return script;
}

TEST(HarmJudge, FindsACrashLoopThatNoTrialWriteMeets) {
  const std::string crash = "restart leader\nawait any-leader\n";
  const std::string write = "propose leader x\n";
  for (const std::string& loop : {crash, write + crash + "run 50ms\n"}) {
    EXPECT_THAT(Judged(Repeated(8, loop)),
                testing::MatchesRegex("no write was possible for [4-9] s"))
        << loop;
    EXPECT_EQ(Judged(Repeated(2, loop)), "no harm") << loop;
  }
  EXPECT_EQ(Judged(Repeated(8, write + crash + "write leader y\n")), "no harm");
  EXPECT_EQ(Judged(Repeated(3, write + crash + "run 3s\n")), "no harm");
}

TEST(HarmJudge, AsksAtTheEndAlsoIfNoLeaderHasServed) {
  EXPECT_EQ(Judged("founder 1 of 1 2 3\nfounder 2 of 1 2 3\nfounder 3 of 1 2 "
                   "3\ndrop pre-vote\nrun 2s"),
            "no write was possible when the script ended");
  EXPECT_EQ(Judged("founder 1 of 1 2\nrun 5s\nfounder 2 of 1 2\nrun 3s"),
            "no harm");
}

TEST(HarmJudge, FindsTheSecondLeaderWhateverTheNewcomersSeedsAre) {
  for (const std::string seeds : {"1", "1 2 3", "1 2 3 4 5 6 7"}) {
    for (const std::string pause : {"", "run 1s\n"}) {
      std::string script = "ensemble 3\nwrite 1 jobs\n";
      for (int id = 4; id <= 7; ++id)
        absl::StrAppend(&script, "join ", id, " seeds ", seeds, "\n", pause);
      EXPECT_THAT(Judged(script + "run 3s", {Rule::kNoSelfStart}),
                  testing::StartsWith("two leaders both committed"))
          << script;
    }
  }
}

TEST(HarmJudge, GivesNoVerdictIfTheRuleStillActs) {
  const std::string because = "no verdict, because rule ";
  const std::string still = " cannot be switched off completely: it ";
  EXPECT_EQ(Judged("ensemble 3\nwipe 2\nstart 2\nrun 2s", {Rule::kIncarnation}),
            because + "4" + still + "made member 1 refuse something at line 5");
  EXPECT_EQ(Judged("ensemble 3\nrun 12s\nremove 3 allow-fewer\nrun 2s",
                   {Rule::kOrderlyExit}),
            because + "18" + still + "stopped member 3 at line 5");
  EXPECT_EQ(Judged("ensemble 3\nplan remove 3 at 2", {Rule::kSettledLeader}),
            because + "8" + still + "refused the request at line 3");
  EXPECT_EQ(Judged("ensemble 3\nwrite 1 a\nwrite 1 b\nrot 2 1:1\nrestart 2",
                   {Rule::kBadStorage}),
            because + "21" + still + "stopped member 2 at line 6");
  EXPECT_EQ(Judged("ensemble 3\ncrash 3\njoin 4 at m3:1 seeds 1\nrun 1s",
                   {Rule::kNoResurrection}),
            because + "5" + still + "made member 4 refuse something at line 5");
}

TEST(HarmJudge, GivesNoVerdictIfStaticListsPreventAChange) {
  const std::string script = "ensemble 3\njoin 4 seeds 1\nrun 12s\n";
  EXPECT_EQ(Judged(script + "promote 4", {Rule::kNoSelfStart}),
            "no verdict, because static lists refused the change at line 5");
  EXPECT_EQ(Judged("settings auto_promote=1\n" + script, {Rule::kNoSelfStart}),
            "no verdict, because static lists make no automatic changes");
  EXPECT_EQ(Judged(script, {Rule::kNoSelfStart}), "no harm");
}

TEST(HarmJudge, KeepsOnlyTheHarmThatPrecedesARefusedLine) {
  const std::string refused = "static lists refused the change at line ";
  std::string script = "ensemble 3\nwrite 1 a\n";
  for (int id = 4; id <= 7; ++id)
    absl::StrAppend(&script, "join ", id, " seeds 1\n");
  EXPECT_EQ(Judged(script + "run 3s\npromote 4 5 6 7", {Rule::kNoSelfStart}),
            "two leaders both committed; then " + refused + "9");
  EXPECT_EQ(
      Judged(script + "remove 3 allow-fewer\nrun 3s", {Rule::kNoSelfStart}),
      "no verdict, because " + refused + "8");
}

TEST(HarmJudge, FindsAPermanentOutage) {
  const std::string script = "ensemble 3\nrun 12s\nremove 3\nrun 1s\nwipe 2";
  EXPECT_EQ(Judged(script, {Rule::kCarefulRemoval}),
            "no write was possible even after all faults had ended");
  EXPECT_EQ(Judged(script), "no harm");
}

TEST(HarmJudge, FindsAnEnsembleThatNeverServes) {
  // Static lists allow no id above 999.
  EXPECT_THAT(Judged("founder 1000 of 1000\nrun 2s", {Rule::kNoSelfStart}),
              testing::HasSubstr("no write was possible"));
}

TEST(HarmJudge, FindsALostWriteWithoutASecondLeader) {
  EXPECT_EQ(Judged("ensemble 3\nwrite 1 old\nisolate 3\nwrite 1 new\ncrash "
                   "1\nwipe 2\nstart 2\nmend-network\nrun 5s",
                   {Rule::kNoSelfStart}),
            "the acknowledged write \"new\" was lost");
}

TEST(HarmJudge, FindsALocalReadThatGoesBackInTime) {
  const std::string script =
      "ensemble 3\nisolate 3\nwrite 1 x\nclient a reads 1\n";
  EXPECT_EQ(Judged(script + "client a reads 3"), "no harm");
  EXPECT_EQ(Judged(script + "client a reads 3", {Rule::kClientsRemember}),
            "a read returned stale data");
  EXPECT_EQ(Judged(script + "client b reads 3", {Rule::kClientsRemember}),
            "no harm");
}

TEST(RulesOff, TurnsAFailedCheckIntoTheEndOfTheRun) {
  const RulesOff rules_off({Rule::kOneAtATime});
  EXPECT_THROW(QUORATE_CHECK(false), RunAborted);
}

TEST(HarmJudge, DoesNotCountABrokenRuleAsHarm) {
  EXPECT_EQ(Judged("ensemble 3\nrun 12s\njoin 4 seeds 1\nrun 2s\npromote "
                   "4\nexpect refused",
                   {Rule::kObservedStability}),
            "no harm");
}

}  // namespace
}  // namespace quorate::scenarios
