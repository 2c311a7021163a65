#include "tests/faults/run/timing_rule.h"

#include <vector>

#include "absl/status/status.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/promptness.h"
#include "tests/faults/checkers/trouble.h"
#include "tests/faults/checkers/verdict.h"
#include "tests/faults/report/facts.h"
#include "tests/faults/run/processor_probe.h"
#include "tests/faults/workloads/outcome.h"
#include "tools/common/failure.h"

namespace quorate::faults {
namespace {

constexpr Micros kSecond = 1'000'000;

// Samples of 200 s. Between `from` and `to`, the work takes `slowdown` times as
// long.
std::vector<ProbeSample> Machine(Micros slowdown, Micros from = 0,
                                 Micros to = kNever) {
  std::vector<ProbeSample> samples;
  for (Micros due = 0; due < 200 * kSecond;) {
    const bool is_slow = from <= due && due < to;
    samples.push_back({due, due + kProbeWork * (is_slow ? slowdown : 1)});
    due = samples.back().done + kSecond / 2;
  }
  return samples;
}

RoundFacts Judged(const Verdict& verdict,
                  const std::vector<ProbeSample>& samples) {
  RoundFacts round = {.workloads = {{.workload = "w", .verdict = verdict}}};
  ApplyTimingRule({}, samples, round);
  return round;
}

RoundFacts Judged(const Trouble& trouble,
                  const std::vector<ProbeSample>& samples) {
  RoundFacts round;
  ApplyTimingRule({trouble}, samples, round);
  return round;
}

// A client waits from 100 s to 105 s.
Verdict SlowAnswer() {
  return CheckPromptness({{1, 100 * kSecond, 105 * kSecond}}, {}, kSecond);
}

Trouble Hang() {
  return {"not healed", Basis::kTiming, 100 * kSecond, 105 * kSecond};
}

TEST(TimingRuleTest, WrongDataAndCrashesCountUnderAnyLoad) {
  for (const Micros slowdown : {1, 10, 1'000}) {
    EXPECT_TRUE(Judged(Illegal("lost", {}), Machine(slowdown)).IsViolated());
    EXPECT_TRUE(Judged(Trouble{"crash"}, Machine(slowdown)).IsViolated());
  }
}

TEST(TimingRuleTest, LoadAloneFailsNothing) {
  const RoundFacts round = Judged(Verdict(), Machine(10));
  EXPECT_TRUE(round.ok());
  EXPECT_DOUBLE_EQ(round.processor_share, 0.1);
}

TEST(TimingRuleTest, AMissedDeadlineCountsUnlessTheTestWasStarvedThen) {
  const struct {
    const char* name;
    std::vector<ProbeSample> samples;
    bool counts;
  } cases[] = {
      {"idle", Machine(1), true},
      {"no samples", {}, true},
      {"members that spin", Machine(3), true},
      {"one slow sample", Machine(20, 101 * kSecond, 101'510'000), true},
      {"starved long before", Machine(10, 0, 70 * kSecond), true},
      {"starved later", Machine(10, 115 * kSecond), true},
      {"starved throughout", Machine(10), false},
      {"starved just before", Machine(50, 0, 90 * kSecond), false},
      {"stalled for a second", Machine(100, 101 * kSecond, 102 * kSecond),
       false}};
  for (const auto& [name, samples, counts] : cases) {
    for (const RoundFacts& round :
         {Judged(SlowAnswer(), samples), Judged(Hang(), samples)}) {
      EXPECT_FALSE(round.ok()) << name;
      EXPECT_EQ(round.IsViolated(), counts) << name;
      EXPECT_EQ(round.unjudged.empty(), counts) << name;
    }
  }
}

TEST(TimingRuleTest, AShortBurstOfLoadDoesNotExcuseALongHang) {
  const Trouble hang = {"hung", Basis::kTiming, 60 * kSecond, 180 * kSecond};
  for (const Micros from : {55 * kSecond, 100 * kSecond, 170 * kSecond}) {
    EXPECT_TRUE(
        Judged(hang, Machine(10, from, from + 10 * kSecond)).IsViolated());
  }
  EXPECT_FALSE(Judged(hang, Machine(10, 80 * kSecond)).IsViolated());
}

TEST(TimingRuleTest, AnUndecidedHistoryIsAboutTheWholeRound) {
  EXPECT_TRUE(Judged(Undecided("why"), Machine(1)).IsViolated());
  const RoundFacts round =
      Judged(Undecided("why"), Machine(10, 50 * kSecond, 60 * kSecond));
  EXPECT_FALSE(round.IsViolated());
  ASSERT_EQ(round.unjudged.size(), 1u);
  EXPECT_EQ(round.unjudged[0].what, "w: why");
  EXPECT_DOUBLE_EQ(round.unjudged[0].processor_share, 0.1);
}

TEST(TimingRuleTest, AStarvedRunGoesOnIfItRecovers) {
  RoundFacts round = Judged(Hang(), Machine(10));
  EXPECT_FALSE(round.AllowsAnotherRound());
  round.has_recovered = true;
  EXPECT_TRUE(round.AllowsAnotherRound());
  round.troubles = {"crash"};
  EXPECT_FALSE(round.AllowsAnotherRound());
}

TEST(TimingRuleTest, AnErrorIsAboutTimingIfATimeoutCanCauseIt) {
  EXPECT_EQ(BasisOf(tools::TimeoutError("slow")), Basis::kTiming);
  EXPECT_EQ(BasisOf(absl::UnavailableError("no leader")), Basis::kTiming);
  EXPECT_EQ(BasisOf(tools::LocalError("it has ended")), Basis::kData);
  EXPECT_EQ(BasisOf(absl::DataLossError("damaged")), Basis::kData);
  EXPECT_EQ(
      BasisOf(tools::KindError(absl::StatusCode::kNotFound, "NoNode", "")),
      Basis::kData);
}

}  // namespace
}  // namespace quorate::faults
