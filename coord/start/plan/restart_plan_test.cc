#include "coord/start/plan/restart_plan.h"

#include <optional>

#include "coord/consensus/life_cycle/lost_disk.h"
#include "gtest/gtest.h"

namespace quorate::start {
namespace {

using consensus::Rule;

consensus::Refusal RefusalBy(Rule rule) { return {rule, "why", {}, {}}; }

consensus::Refusal RefusalOfOldId() {
  return consensus::RefuseFounderOfSuccessor({}, {1});
}

std::optional<Restart::Step> StepAfter(const StopFacts& stop, bool rejoin) {
  const auto restart = PlanRestart({.may_rejoin = rejoin}, stop);
  if (!restart) return std::nullopt;
  return restart->step;
}

TEST(RestartPlanTest, ChoosesTheStep) {
  using enum Restart::Step;
  const auto new_id = kJoinUnderNewId;
  const auto stays = std::nullopt;
  const struct {
    const char* name;
    StopFacts stop;
    std::optional<Restart::Step> by_default;
    std::optional<Restart::Step> with_rejoin;
  } rows[] = {
      {"no rule", {.has_lost_writes = true}, stays, stays},
      {"resume", {.order = OperatorOrder::kResume}, kResume, kResume},
      {"resume --rejoin", {.order = OperatorOrder::kRejoin}, new_id, new_id},
      {"import", {.is_ready_to_import = true}, kImport, kImport},
      {"lost disk", {.refusal = RefusalOfOldId()}, new_id, new_id},
      {"lost writes",
       {.refusal = RefusalBy(Rule::kIncarnation), .has_lost_writes = true},
       stays,
       new_id},
      {"removed", {.refusal = RefusalBy(Rule::kOrderlyExit)}, stays, new_id},
      {"old id", {.refusal = RefusalBy(Rule::kNoResurrection)}, stays, new_id},
  };
  for (const auto& row : rows) {
    EXPECT_EQ(StepAfter(row.stop, false), row.by_default) << row.name;
    EXPECT_EQ(StepAfter(row.stop, true), row.with_rejoin) << row.name;
  }
}

TEST(RestartPlanTest, EveryOtherRuleLeavesTheMemberStopped) {
  for (int number = 0; number < consensus::kRuleCount; ++number) {
    const auto rule = static_cast<Rule>(number);
    if (rule == Rule::kOrderlyExit || rule == Rule::kNoResurrection) continue;
    EXPECT_FALSE(StepAfter({.refusal = RefusalBy(rule)}, true)) << number;
  }
}

TEST(RestartPlanTest, DrawsAgainIfItsNewIdWasUsedBefore) {
  const EnsembleId own = {1, 1};
  StartPlan started = {.step = StartStep::kTakeNewId, .new_ids = 1};
  started.options.ensemble_to_join = own;
  StopFacts stop = {.refusal = RefusalBy(Rule::kNoResurrection)};
  EXPECT_EQ(PlanRestart(started, stop),
            (Restart{Restart::Step::kJoinUnderNewId, 2, {}, own}));
  stop.was_admitted = true;
  EXPECT_FALSE(PlanRestart(started, stop)) << "an operator has removed it";
}

TEST(RestartPlanTest, PassesOnWhatTheMemberHasLearnt) {
  using enum Restart::Step;
  const EnsembleId own = {1, 1};
  const EnsembleId other = {2, 2};
  StartPlan started = {.new_ids = 3};
  started.options.seeds = {"seed:1"};
  StopFacts stop = {.refusal = RefusalOfOldId(),
                    .members = {"member:1"},
                    .ensemble_to_join = own,
                    .rival = consensus::Conflicts::Rival{other, "rival:1"},
                    .has_seen_quorum = true};
  EXPECT_EQ(PlanRestart(started, stop),
            (Restart{kJoinUnderNewId, 4, {"seed:1", "member:1"}, own, true}));
  stop.was_admitted = true;
  EXPECT_EQ(PlanRestart(started, stop).value().new_ids, 1);
  stop.order = OperatorOrder::kRejoin;
  EXPECT_EQ(PlanRestart(started, stop),
            (Restart{kJoinUnderNewId, 0, {"seed:1", "rival:1"}, other}));
  stop.order = OperatorOrder::kResume;
  EXPECT_EQ(PlanRestart(started, stop),
            (Restart{kResume, 0, {"seed:1"}, other}));
}

}  // namespace
}  // namespace quorate::start
