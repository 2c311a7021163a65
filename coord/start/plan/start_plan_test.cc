#include "coord/start/plan/start_plan.h"

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "coord/base/lineage.h"
#include "gtest/gtest.h"

namespace quorate::start {
namespace {

using consensus::HardState;
using consensus::StopCause;
using enum StartStep;

constexpr EnsembleId kOwn = {1, 1};
constexpr EnsembleId kRival = {2, 2};
constexpr EnsembleId kStranger = {3, 3};
constexpr EnsembleId kNobody = {};

consensus::Options JoinFlags() {
  consensus::Options flags;
  flags.address = "a:1";
  flags.seeds = {"b:1"};
  return flags;
}

consensus::Options FounderFlags() {
  consensus::Options flags;
  flags.address = "a:1";
  flags.manifest.emplace().founders = {{{1}, "a:1"}, {{2}, "b:1"}};
  return flags;
}

consensus::Options UnsafeFlags() {
  consensus::Options flags;
  flags.static_members = {{{1}, "a:1"}};
  return flags;
}

HardState Healthy() {
  HardState state;
  state.ensemble = kOwn;
  state.member = {7};
  return state;
}

HardState Removed() {
  HardState state = Healthy();
  state.removed = true;
  return state;
}

HardState StoppedFor(StopCause cause) {
  HardState state = Healthy();
  state.refusal = "why";
  state.stop_cause = cause;
  return state;
}

Restart ForNewId(EnsembleId ensemble = {}) {
  return {.step = Restart::Step::kJoinUnderNewId, .ensemble = ensemble};
}

struct StartRow {
  const char* name;
  StartFacts facts;
  StartStep step;
  EnsembleId ensemble_to_join = {};
  bool has_seen_quorum = false;
};

void ExpectPlans(const std::vector<StartRow>& rows) {
  for (const StartRow& row : rows) {
    const StartPlan plan = PlanStart(row.facts);
    EXPECT_EQ(plan.step, row.step) << row.name;
    EXPECT_EQ(plan.options.ensemble_to_join, row.ensemble_to_join) << row.name;
    EXPECT_EQ(plan.has_seen_quorum, row.has_seen_quorum) << row.name;
  }
}

TEST(StartPlanTest, OpensOrFormats) {
  const Opening unused = Opening::kUnused;
  ExpectPlans({
      {"nothing known", {}, kOpen},
      {"healthy", {.stored = Healthy()}, kOpen},
      {"removed", {.stored = Removed()}, kOpen},
      {"lost writes", {.stored = StoppedFor(StopCause::kLostWrites)}, kOpen},
      {"no log", {.stored = Healthy(), .has_state_without_log = true}, kOpen},
      {"imported",
       {.restart = {.step = Restart::Step::kImport, .has_seen_quorum = true}},
       kOpen,
       kNobody,
       true},
      {"founder", {.flags = FounderFlags(), .opening = unused}, kFormat},
      {"joiner", {.flags = JoinFlags(), .opening = unused}, kFormat},
      {"unsafe", {.flags = UnsafeFlags(), .opening = unused}, kFormat},
      {"no flags", {.opening = unused}, kRefuseUnused},
  });
}

TEST(StartPlanTest, TakesANewId) {
  const HardState lost = StoppedFor(StopCause::kLostWrites);
  const HardState gave_way = StoppedFor(StopCause::kGaveWay);
  ExpectPlans({
      {"lost disk", {.restart = ForNewId(kOwn)}, kTakeNewId, kOwn},
      {"interrupted", {.has_state_without_log = true}, kTakeNewId},
      {"healthy", {.rejoin = true, .stored = Healthy()}, kOpen},
      {"gave way", {.rejoin = true, .stored = gave_way}, kOpen},
      {"removed", {.rejoin = true, .stored = Removed()}, kAskToRejoin},
      {"lost writes", {.rejoin = true, .stored = lost}, kAskToRejoin},
      {"old disk", {.restart = ForNewId(), .stored = Healthy()}, kAskToRejoin},
      {"ordered", {.restart = ForNewId(), .stored = gave_way}, kAskToRejoin},
      {"no quorum",
       {.rejoin = true, .stored = lost, .rejoin_answer = kNobody},
       kOpen},
      {"quorum",
       {.restart = ForNewId(kOwn), .stored = lost, .rejoin_answer = kRival},
       kTakeNewId,
       kRival,
       true},
  });
}

TEST(StartPlanTest, HealsDamage) {
  const Opening damaged = Opening::kDamaged;
  const consensus::Options join = JoinFlags();
  ExpectPlans({
      {"no flags", {.opening = damaged}, kRefuseDamaged},
      {"unsafe", {.flags = UnsafeFlags(), .opening = damaged}, kRefuseDamaged},
      {"joiner", {.flags = join, .opening = damaged}, kAskAboutDamage},
      {"founder",
       {.flags = FounderFlags(), .opening = damaged},
       kAskAboutDamage},
      {"no quorum",
       {.flags = join, .opening = damaged, .damage_answer = kNobody},
       kRefuseDamaged},
      {"quorum",
       {.flags = join, .opening = damaged, .damage_answer = kOwn},
       kSetDamageAside},
      {"set aside",
       {.flags = join, .opening = Opening::kUnused, .set_aside_from = kOwn},
       kFormat,
       kOwn,
       true},
      {"damaged again",
       {.flags = join,
        .opening = damaged,
        .damage_answer = kOwn,
        .set_aside_from = kOwn},
       kRefuseDamaged,
       kOwn,
       true},
  });
}

TEST(StartPlanTest, FinishesAnInterruptedMove) {
  StartFacts facts = {.stored = Healthy(), .is_partly_moved = true};
  EXPECT_EQ(PlanStart(facts).step, kOpen);
  facts.opening = Opening::kDamaged;
  EXPECT_EQ(PlanStart(facts).step, kAskToRejoin);
  facts.rejoin_answer = kNobody;
  EXPECT_EQ(PlanStart(facts).step, kRefuseDamaged);
  facts.rejoin_answer = kOwn;
  EXPECT_EQ(PlanStart(facts).step, kTakeNewId);
}

TEST(StartPlanTest, OnlyAnOperatorLiftsAStop) {
  StartFacts facts = {.rejoin = true,
                      .stored = StoppedFor(StopCause::kGaveWay)};
  EXPECT_FALSE(PlanStart(facts).lifts_stop);
  facts.restart.step = Restart::Step::kResume;
  EXPECT_TRUE(PlanStart(facts).lifts_stop);
  EXPECT_EQ(WithoutStop(facts.stored), Healthy());
}

TEST(StartPlanTest, DoesNotRejoinAgainAfterARefusal) {
  StartFacts facts = {
      .rejoin = true, .stored = Removed(), .rejoin_answer = kOwn};
  EXPECT_TRUE(PlanStart(facts).may_rejoin);
  facts.rejoin_answer = kNobody;
  EXPECT_FALSE(PlanStart(facts).may_rejoin);
}

std::string DescribeQuestion(const StartFacts& facts) {
  const Question question = PlanStart(facts).question;
  std::string text = std::to_string(question.timeout_ms / 1000) + " s:";
  if (question.Accepts(kOwn, {})) text += " own";
  if (question.Accepts(kStranger, {kOwn})) text += " successor";
  if (question.Accepts(kRival, {})) text += " rival";
  if (question.Accepts(kStranger, {kRival})) text += " stranger";
  return text;
}

TEST(StartPlanTest, AsksForTheRightEnsemble) {
  const HardState gave_way = StoppedFor(StopCause::kGaveWay);
  const struct {
    StartFacts facts;
    const char* question;
  } rows[] = {
      {{.rejoin = true, .stored = Removed()}, "30 s: own successor"},
      {{.rejoin = true, .stored = StoppedFor(StopCause::kLostWrites)},
       "30 s: own successor"},
      {{.restart = ForNewId(), .stored = StoppedFor(StopCause::kOtherHistory)},
       "4 s: own successor"},
      {{.restart = ForNewId(kRival), .stored = gave_way},
       "4 s: own successor rival"},
      {{.restart = ForNewId(), .stored = gave_way},
       "4 s: own successor rival stranger"},
      {{.flags = JoinFlags(),
        .stored = Healthy(),
        .opening = Opening::kDamaged},
       "30 s: own"},
      {{.flags = JoinFlags(), .opening = Opening::kDamaged},
       "30 s: own successor rival stranger"},
  };
  for (const auto& row : rows)
    EXPECT_EQ(DescribeQuestion(row.facts), row.question);
}

TEST(StartPlanTest, AsksEveryKnownMemberButItself) {
  const StartFacts facts = {.flags = FounderFlags(),
                            .restart = {.seeds = {"d:1", "", "a:1"}},
                            .stored_addresses = {"c:1", "d:1"}};
  EXPECT_EQ(PeersOf(facts), (std::set<std::string>{"b:1", "c:1", "d:1"}));
  EXPECT_EQ(PlanStart(facts).options.seeds,
            (std::vector<std::string>{"d:1", "c:1"}));
}

TEST(StartPlanTest, LeavesItsLineageAfterEightNewIds) {
  StartFacts facts = {.restart = {.new_ids = 8}, .stored = Healthy()};
  EXPECT_TRUE(IsSameLineage(ChooseNewId(facts, 99), facts.stored.member));
  facts.restart.new_ids = 9;
  EXPECT_FALSE(IsSameLineage(ChooseNewId(facts, 99), facts.stored.member));
}

// Sets `fact` by the last digit of `number`, and drops that digit.
template <typename Fact>
void SetByDigit(uint64_t& number, Fact& fact,
                std::initializer_list<Fact> values) {
  fact = values.begin()[number % values.size()];
  number /= values.size();
}

// Returns nothing after the last combination.
std::optional<StartFacts> Combination(uint64_t number) {
  using enum Restart::Step;
  StartFacts facts;
  SetByDigit(number, facts.flags,
             {{}, JoinFlags(), FounderFlags(), UnsafeFlags()});
  SetByDigit(number, facts.rejoin, {false, true});
  SetByDigit(number, facts.restart.step,
             {kNone, kImport, kResume, kJoinUnderNewId});
  SetByDigit(number, facts.stored,
             {{},
              Healthy(),
              StoppedFor(StopCause::kLostWrites),
              StoppedFor(StopCause::kGaveWay),
              StoppedFor(StopCause::kOtherHistory)});
  SetByDigit(number, facts.stored.removed, {false, true});
  SetByDigit(number, facts.has_state_without_log, {false, true});
  SetByDigit(number, facts.is_partly_moved, {false, true});
  SetByDigit(number, facts.opening,
             {Opening::kNotTried, Opening::kUnused, Opening::kDamaged});
  SetByDigit(number, facts.stored_addresses, {{}, {"c:1"}});
  for (auto* ensemble :
       {&facts.rejoin_answer, &facts.damage_answer, &facts.set_aside_from})
    SetByDigit(number, *ensemble, {{}, {kNobody}, {kOwn}});
  if (number > 0) return std::nullopt;
  return facts;
}

// The conditions of docs/operations.md and docs/recovery.md.
bool ManualAllows(StartStep step, const StartFacts& facts) {
  if (step == kFormat) return facts.opening == Opening::kUnused;
  if (step == kSetDamageAside) {
    return facts.opening == Opening::kDamaged && facts.damage_answer == kOwn &&
           (facts.flags.manifest || !facts.flags.seeds.empty() ||
            !facts.stored_addresses.empty());
  }
  if (step != kTakeNewId || facts.stored.ensemble.IsNone()) return true;
  const bool is_excluded = facts.stored.removed ||
                           facts.stored == StoppedFor(StopCause::kLostWrites);
  return facts.rejoin_answer == kOwn &&
         (facts.restart.step == Restart::Step::kJoinUnderNewId ||
          (facts.rejoin && is_excluded) ||
          (facts.is_partly_moved && facts.opening == Opening::kDamaged));
}

TEST(StartPlanTest, SetsDataAsideOnlyAsTheManualSays) {
  std::set<StartStep> seen;
  for (uint64_t number = 0; const auto facts = Combination(number); ++number) {
    const StartStep step = PlanStart(*facts).step;
    seen.insert(step);
    ASSERT_TRUE(ManualAllows(step, *facts)) << "combination " << number;
    // Otherwise a start might never end.
    ASSERT_FALSE((step == kAskToRejoin && facts->rejoin_answer) ||
                 (step == kAskAboutDamage && facts->damage_answer) ||
                 (step == kSetDamageAside && facts->set_aside_from))
        << "combination " << number << " repeats a step";
  }
  EXPECT_EQ(seen.size(), 8u);
}

}  // namespace
}  // namespace quorate::start
