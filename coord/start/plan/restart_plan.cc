#include "coord/start/plan/restart_plan.h"

#include <optional>

#include "coord/consensus/life_cycle/ensemble_choice.h"
#include "coord/consensus/life_cycle/lost_disk.h"

namespace quorate::start {
namespace {

Restart RestartOnOrder(const StartPlan& started, const StopFacts& stop) {
  const bool rejoins = stop.order == OperatorOrder::kRejoin;
  Restart restart = {
      .step = rejoins ? Restart::Step::kJoinUnderNewId : Restart::Step::kResume,
      .seeds = started.options.seeds,
      .ensemble = stop.rival ? stop.rival->ensemble : EnsembleId()};
  // The flags may name no member of the ensemble that it is to join.
  if (rejoins && stop.rival) restart.seeds.push_back(stop.rival->address);
  return restart;
}

// A new id is random, so the machine may have had it before.
bool HasDrawnUsedId(const StartPlan& started, const StopFacts& stop) {
  return started.step == StartStep::kTakeNewId && !stop.was_admitted &&
         stop.refusal && stop.refusal->rule == consensus::Rule::kNoResurrection;
}

bool ContinuesUnderNewId(const StartPlan& started, const StopFacts& stop) {
  if (!stop.refusal) return false;
  const bool was_removed =
      stop.refusal->rule == consensus::Rule::kOrderlyExit ||
      stop.refusal->rule == consensus::Rule::kNoResurrection;
  return consensus::NeedsNewId(*stop.refusal) ||
         HasDrawnUsedId(started, stop) ||
         (started.may_rejoin && (was_removed || stop.has_lost_writes));
}

}  // namespace

StopFacts FactsOfStop(const consensus::CoreState& core, OperatorOrder order) {
  return {.order = order,
          .refusal = core.IsStopped() ? std::optional(*core.stop_reason())
                                      : std::nullopt,
          .has_lost_writes = HasLostWrites(core.hard_state()),
          .was_admitted = !core.hard_state().ensemble.IsNone(),
          .members = AddressesOf(core.configuration()),
          .ensemble_to_join = consensus::EnsembleToJoin(core),
          .rival = core.life_cycle().conflicts.rival()};
}

std::optional<Restart> PlanRestart(const StartPlan& started,
                                   const StopFacts& stop) {
  if (stop.order != OperatorOrder::kNone) return RestartOnOrder(started, stop);
  if (!stop.is_ready_to_import && !ContinuesUnderNewId(started, stop))
    return std::nullopt;
  Restart restart = {.step = stop.is_ready_to_import
                                 ? Restart::Step::kImport
                                 : Restart::Step::kJoinUnderNewId,
                     .new_ids = stop.was_admitted ? 1 : started.new_ids + 1,
                     .seeds = started.options.seeds,
                     .ensemble = stop.ensemble_to_join,
                     .has_seen_quorum = stop.has_seen_quorum};
  if (HasDrawnUsedId(started, stop))
    restart.ensemble = started.options.ensemble_to_join;
  restart.seeds.insert(restart.seeds.end(), stop.members.begin(),
                       stop.members.end());
  return restart;
}

}  // namespace quorate::start
