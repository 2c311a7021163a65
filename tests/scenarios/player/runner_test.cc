#include "tests/scenarios/player/runner.h"

#include <fstream>
#include <optional>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace quorate::scenarios {
namespace {

using testing::HasSubstr;

constexpr char kEnd[] =
    "\nheal-and-converge\n"
    "----\n"
    "converges on v1 {1}\n";

ScenarioFile File(const std::string& commands, const std::string& expected) {
  return {"x.txt",
          absl::StrCat("# A test.\n\n", commands, "----\n", expected, kEnd)};
}

std::string Failure(const ScenarioFile& file) {
  const std::optional<ScenarioFailure> failure = PlayScenario(file);
  return failure.has_value() ? Describe(*failure) : "";
}

constexpr char kFounded[] = "1 leads epoch 1 with v1 {1}\n";

TEST(Runner, PlaysWhatHappensAsExpected) {
  EXPECT_EQ(Failure(File("ensemble 1\n", kFounded)), "");
}

TEST(Runner, NamesTheFirstLineThatDiffers) {
  EXPECT_THAT(Failure(File("ensemble 1\nwrite 1 x\n",
                           absl::StrCat(kFounded, "1:9 is committed\n"))),
              AllOf(HasSubstr("x.txt:7: "), HasSubstr("1:1 is committed")));
}

TEST(Runner, FailsOnWhatItDoesNotUnderstand) {
  EXPECT_THAT(Failure(File("ensemble 1\ndance\n", kFounded)),
              HasSubstr("x.txt:4: there is no command dance"));
  EXPECT_THAT(Failure(File("ensemble\n", "")),
              AllOf(HasSubstr("x.txt:3: "), HasSubstr("usage: ensemble")));
  EXPECT_THAT(Failure(File("ensemble 1\ncrash 7\n", "")),
              HasSubstr("x.txt:4: there is no member 7"));
}

TEST(Runner, FailsOnAnExpectationThatDoesNotHold) {
  EXPECT_THAT(Failure(File("ensemble 1\nexpect no-leader\n", kFounded)),
              HasSubstr("x.txt:4: not so: 1 leader"));
}

TEST(Runner, RequiresHealingAtTheEnd) {
  const ScenarioFile file = {
      "x.txt", "# A test.\n\nensemble 1\n----\n" + std::string(kFounded)};
  EXPECT_THAT(Failure(file), HasSubstr("the last command must be"));
}

TEST(Runner, RewritesWhatIsExpected) {
  const ScenarioFile wrong = File("ensemble 1\n", "nonsense\n");
  const auto right = RewriteScenario(wrong);
  ASSERT_TRUE(right.ok()) << right.status();
  EXPECT_EQ(*right, File("ensemble 1\n", kFounded).text);
  EXPECT_FALSE(
      RewriteScenario(File("ensemble 1\nexpect no-leader\n", "")).ok());
}

// Returns the transcript, followed by the failure or "passed".
std::string Shown(const std::string& text) {
  std::ostringstream out;
  const auto failure = CompareRuns({"x.txt", text}, {}, &out).failure;
  return out.str() + (failure ? Describe(*failure) : "passed");
}

std::string ShownOnThree(const std::string& commands) {
  return Shown("# A test.\nensemble 3\n" + commands +
               "\nheal-and-converge\n----\n");
}

TEST(Runner, ReadsKindsOfMessagesInAnySpelling) {
  for (const std::string kind : {"HeartbeatAck", "heartbeat-ack", "ALL"}) {
    EXPECT_THAT(
        ShownOnThree("drop " + kind + " to leader\nrun 5s"),
        AllOf(HasSubstr("1 leads no more"), testing::EndsWith("passed")));
    EXPECT_THAT(ShownOnThree("show messages " + kind + "\nrun 1s"),
                HasSubstr("message 2->1 HeartbeatAck"));
  }
}

TEST(Runner, FindsWritesInsideSnapshots) {
  const auto play = [](const std::string& expectation) {
    return Shown(
        "# A test.\nsettings snapshot_records=5 retained_log_bytes=0\n"
        "ensemble 3\nisolate 3\nwrite 1 early\npropose 1 x times 12\nrun 1s\n"
        "expect not-applied early at 3\nmend-network\nrun 2s\n" +
        expectation + "\nheal-and-converge\n----\n");
  };
  EXPECT_THAT(play("expect applied early at 1 2 3"),
              testing::EndsWith("passed"));
  EXPECT_THAT(play("expect not-applied early at 3"),
              HasSubstr("not so: 3 has applied early"));
}

TEST(Runner, RefusesWhatWouldMatchNothing) {
  const std::pair<const char*, const char*> mistakes[] = {
      {"drop hartbeat", "the kinds are PreVote, "},
      {"show messages acks", "no kind of message acks"},
      {"show mesages ack", "expected \"messages\""},
      {"hold heartbeat from 2\nrun 1s", "no message matched"},
      {"expect not-applied typo at 1", "has written or proposed typo"},
      {"expect same-log 1", "at least two"},
      {"expect agreement 1", "at least two"},
      {"join 4 seeds one", "found one"},
      {"join 4 seed 1", "expected \"seeds\""},
      {"partition {1} 2 3", "expected groups"},
      {"partition {1 2 3}", "no link would be cut"},
      {"cut 1 1", "two different members"},
      {"crash leader 1", "member 1 is not running"},
      {"propose 1 x times 0", "at least 1"},
      {"await role 1 lerner", "the roles are leader, "},
      {"expect role 1 lerner", "there is no role lerner"},
      {"await role 2 leader within 1s", "did not happen"},
      {"await done within 1s", "did not happen"},
      {"expect refused", "was not refused"},
      {"run -5s", "expected a duration"}};
  for (const auto& [commands, error] : mistakes) {
    EXPECT_THAT(ShownOnThree(commands),
                AllOf(HasSubstr("x.txt:3: "), HasSubstr(error)));
  }
}

TEST(Runner, ShowsTheEventsOfTheStepThatFails) {
  EXPECT_THAT(
      ShownOnThree("isolate 1\nrun 5s\nexpect leader 1"),
      AllOf(HasSubstr("1 leads no more"), HasSubstr("x.txt:5: not so")));
}

TEST(Runner, LetsAnAwaitTimeOutOnlyIfTheStoredOutputSaysSo) {
  const std::string await = "await role 1 down within 1s\n";
  const std::string timeout = absl::StrCat(kFounded, "not within 1000 ms\n");
  EXPECT_EQ(Failure(File("ensemble 1\n" + await, timeout)), "");
  EXPECT_TRUE(RewriteScenario(File("ensemble 1\n" + await, timeout)).ok());
  EXPECT_FALSE(RewriteScenario(File("ensemble 1\n" + await, "")).ok());
  EXPECT_FALSE(
      RewriteScenario(File("ensemble 1\n" + await + await, timeout)).ok());
}

TEST(Runner, EndsDropsAndHoldsSeparately) {
  for (const std::string commands :
       {"drop all\nrelease\nstop-holding\nrun 2s\nexpect no-leader",
        "hold all\nstop-dropping\nrun 2s\nexpect no-leader",
        "hold all\nrun 200ms\nstop-holding\nrun 2s\nexpect leader 1"}) {
    EXPECT_THAT(ShownOnThree(commands), testing::EndsWith("passed"));
  }
}

TEST(Runner, DoesNotRewriteAStepThatLacksItsBlankLine) {
  for (const char* swallowed :
       {"write 1 x\n----\n", "ok\n  run 1s\n", "wirte 1 x\n----\n", "# x\n"}) {
    EXPECT_THAT(
        RewriteScenario(File("ensemble 1\n", swallowed)).status().ToString(),
        HasSubstr("put a blank line"));
  }
}

TEST(Runner, ExpectsTheRefusalOfTheLastRequest) {
  const std::pair<const char*, const char*> cases[] = {
      {"\n# Too early.\nexpect refused", "\npassed"},
      {"expect refused by rule 13", "\npassed"},
      {"expect refused by rule 9", "not so: it was refused by rule 13"},
      {"write 1 x\nexpect refused", "was not refused"},
      {"run 10s\npromote 4\nexpect refused", "was not refused"},
      {"write 2 x\nexpect refused by rule 13", "names no rule"}};
  for (const auto& [commands, result] : cases) {
    EXPECT_THAT(ShownOnThree(absl::StrCat("join 4 seeds 1\nrun 2s\npromote 4\n",
                                          commands)),
                HasSubstr(result));
  }
}

TEST(Runner, ShowsNoControlCharacters) {
  EXPECT_THAT(ShownOnThree("write 1 \033[2J"), HasSubstr("write 1 \\x1b[2J"));
}

TEST(Runner, PlaysTheExamplesOfTheManual) {
  for (const char* page : {"tests/scenarios/README.md", "docs/testing.md"}) {
    std::stringstream text;
    text << std::ifstream(page).rdbuf();
    const std::vector<std::string> parts =
        absl::StrSplit(text.str(), "```scenario\n");
    ASSERT_EQ(parts.size(), 2u) << page;
    EXPECT_THAT(Shown(parts[1].substr(0, parts[1].find("```"))),
                testing::EndsWith("\npassed"));
  }
}

}  // namespace
}  // namespace quorate::scenarios
