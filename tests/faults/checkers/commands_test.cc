#include "tests/faults/checkers/commands.h"

#include <string>

#include "gtest/gtest.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/verdict.h"

namespace quorate::faults {
namespace {

constexpr Micros kSecond = 1'000'000;

// A correct history: line 1 is acknowledged, line 2 is spooled and replayed,
// and line 3 is named as failed.
class CommandsTest : public testing::Test {
 protected:
  // Returns the name of the first rule that is broken, or "".
  std::string Violation() const {
    const Verdict verdict = CheckCommands(history_);
    EXPECT_EQ(verdict.ok(), verdict.operations.empty());
    return verdict.why.substr(0, verdict.why.find(" ("));
  }

  CommandHistory history_ = {
      .operations = {{.kind = CommandKind::kProduce,
                      .started = 1 * kSecond,
                      .ended = 20 * kSecond,
                      .exit_code = 1,
                      .input = {1, 2, 3},
                      .acknowledged = 1,
                      .named_as_failed = {3}},
                     {.kind = CommandKind::kReplay,
                      .started = 30 * kSecond,
                      .ended = 31 * kSecond},
                     {.kind = CommandKind::kRead,
                      .started = 40 * kSecond,
                      .ended = 41 * kSecond,
                      .expects_service = true,
                      .output = {1, 2}}},
      .faults = {{.from = 0, .to = 60 * kSecond, .spares_majority = true}},
      .spooled = {2},
      .log = {1, 2}};
  CommandRun& producer_ = history_.operations[0];
  CommandRun& replay_ = history_.operations[1];
  CommandRun& reader_ = history_.operations[2];
};

TEST_F(CommandsTest, AcceptsACorrectHistory) { EXPECT_EQ(Violation(), ""); }

TEST_F(CommandsTest, AReaderMustHaveWhatWasAcknowledgedBeforeItStarted) {
  reader_.output = {2};
  EXPECT_EQ(Violation(), "incomplete read");
  reader_.started = 19 * kSecond;
  EXPECT_EQ(Violation(), "");
}

TEST_F(CommandsTest, AReaderMustHaveWhatWasReplayed) {
  reader_.output = {1};
  EXPECT_EQ(Violation(), "incomplete read");
  replay_.exit_code = 1;
  EXPECT_EQ(Violation(), "");
}

TEST_F(CommandsTest, AReaderThatFailsPromisesNothing) {
  reader_.output = {};
  reader_.exit_code = 3;
  reader_.expects_service = false;
  EXPECT_EQ(Violation(), "");
}

TEST_F(CommandsTest, FindsALineThatNothingAccountsFor) {
  producer_.named_as_failed = {};
  history_.log.insert(3);
  EXPECT_EQ(Violation(), "lost lines");
}

TEST_F(CommandsTest, FindsALineThatIsMissingFromTheTopic) {
  history_.log = {2};
  EXPECT_EQ(Violation(), "lost lines");
  history_.log = {1};
  EXPECT_EQ(Violation(), "lost lines");
}

TEST_F(CommandsTest, AProducerThatLeftLinesMustNotExitWithZero) {
  producer_.exit_code = 0;
  EXPECT_EQ(Violation(), "false success");
}

TEST_F(CommandsTest, AReplayThatLeftOlderDeadLettersMustNotExitWithZero) {
  replay_.still_waiting = {2};
  EXPECT_EQ(Violation(), "false success");
  replay_.started = 19 * kSecond;
  EXPECT_EQ(Violation(), "");
}

TEST_F(CommandsTest, AProducerMustStopSoonAfterASignal) {
  producer_.signalled = producer_.ended - kStopLimit;
  EXPECT_EQ(Violation(), "slow stop");
  producer_.signalled += 1;
  EXPECT_EQ(Violation(), "");
}

TEST_F(CommandsTest, AProducerThatWasKilledIsSlowButHasLostNothing) {
  producer_.acknowledged = 0;
  EXPECT_EQ(Violation(), "lost lines");
  producer_.was_killed = true;
  EXPECT_EQ(Violation(), "slow stop");
  EXPECT_EQ(CheckCommands(history_).basis, Basis::kTiming);
}

TEST_F(CommandsTest, WrongDataIsReportedWithoutMissedDeadlines) {
  producer_.signalled = producer_.ended - kStopLimit;
  reader_.output = {2};
  const Verdict verdict = CheckCommands(history_);
  EXPECT_EQ(verdict.basis, Basis::kData);
  EXPECT_EQ(verdict.operations.size(), 1u);
}

TEST_F(CommandsTest, AMajorityOfBrokersMustServePromptly) {
  reader_.exit_code = 3;
  EXPECT_EQ(Violation(), "no service");
  reader_.exit_code = 0;
  reader_.ended = reader_.started + kServiceLimit + 1;
  EXPECT_EQ(Violation(), "no service");
  history_.faults = {};
  EXPECT_EQ(Violation(), "no service");
}

TEST_F(CommandsTest, AReplayMayFailOnlyForDeadLettersThatArrivedMeanwhile) {
  replay_.expects_service = true;
  replay_.exit_code = 1;
  EXPECT_EQ(Violation(), "no service");
  replay_.still_waiting = {2};
  EXPECT_EQ(Violation(), "no service");
  producer_.ended = replay_.ended;
  EXPECT_EQ(Violation(), "");
}

TEST_F(CommandsTest, OnlyARecentChangeOrAWorseFaultExcusesAFailure) {
  reader_.exit_code = 3;
  const FaultPeriod cut = history_.faults[0];
  history_.faults = {{21 * kSecond, cut.to, true}};
  EXPECT_EQ(Violation(), "");
  history_.faults = {{cut.from, 49 * kSecond, true}};
  EXPECT_EQ(Violation(), "");
  history_.faults = {{cut.from, cut.to, false}};
  EXPECT_EQ(Violation(), "");
  history_.faults = {cut, cut};
  EXPECT_EQ(Violation(), "");
  history_.faults = {cut, {0, 19 * kSecond, false}};
  EXPECT_EQ(Violation(), "no service");
}

constexpr FaultPeriod kBrokerCut = {.from = 5 * kSecond,
                                    .to = 60 * kSecond,
                                    .spares_majority = true,
                                    .isolates_broker = true};

FaultPeriod RestartOfAll(Micros from, Micros to) {
  return {.from = from, .to = to, .restarts_all_brokers = true};
}

TEST_F(CommandsTest, ARestartExcusesAWriteOnlyDuringTheSameCut) {
  replay_.expects_service = true;
  replay_.exit_code = 1;
  const FaultPeriod restart = RestartOfAll(6 * kSecond, 9 * kSecond);
  history_.faults = {kBrokerCut, restart};
  EXPECT_EQ(Violation(), "");
  history_.faults = {restart};
  EXPECT_EQ(Violation(), "no service");
  history_.faults = {kBrokerCut, RestartOfAll(0, 4 * kSecond)};
  EXPECT_EQ(Violation(), "no service");
  history_.faults = {kBrokerCut, RestartOfAll(50 * kSecond, 55 * kSecond)};
  EXPECT_EQ(Violation(), "no service");
}

TEST_F(CommandsTest, NoOtherPairOfFaultsExcusesAWrite) {
  replay_.expects_service = true;
  replay_.exit_code = 1;
  const FaultPeriod members_death = {.from = 6 * kSecond, .to = 9 * kSecond};
  history_.faults = {kBrokerCut, members_death};
  EXPECT_EQ(Violation(), "no service");
  const FaultPeriod frozen_broker = {
      .from = 5 * kSecond, .to = 60 * kSecond, .spares_majority = true};
  history_.faults = {frozen_broker, RestartOfAll(6 * kSecond, 9 * kSecond)};
  EXPECT_EQ(Violation(), "no service");
}

TEST_F(CommandsTest, ARestartDuringACutExcusesNoRead) {
  reader_.exit_code = 3;
  history_.faults = {kBrokerCut, RestartOfAll(6 * kSecond, 9 * kSecond)};
  EXPECT_EQ(Violation(), "no service");
}

TEST_F(CommandsTest, FindsControllersThatKeepTakingTurns) {
  history_.operations = {{.kind = CommandKind::kShowController,
                          .started = 1 * kSecond,
                          .ended = 2 * kSecond,
                          .controller_epoch = 1},
                         {.kind = CommandKind::kShowController,
                          .started = 50 * kSecond,
                          .ended = 51 * kSecond,
                          .controller_epoch = 1 + kMaxElectionsPerFault}};
  EXPECT_EQ(Violation(), "");
  ++history_.operations[1].controller_epoch;
  EXPECT_EQ(Violation(), "endless elections");
  history_.faults.push_back({10 * kSecond, 11 * kSecond, false});
  EXPECT_EQ(Violation(), "");
}

}  // namespace
}  // namespace quorate::faults
