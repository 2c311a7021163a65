// PlanRestart: decides whether a member that has stopped starts again within
// its process, and how. It only asks for a new id: PlanStart() decides whether
// the data may be set aside for that. Both functions here are pure.

#ifndef QUORATE_COORD_START_PLAN_RESTART_PLAN_H_
#define QUORATE_COORD_START_PLAN_RESTART_PLAN_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "coord/base/ids.h"
#include "coord/consensus/membership/rule.h"
#include "coord/consensus/state/core_state.h"
#include "coord/start/plan/restart.h"
#include "coord/start/plan/start_plan.h"

namespace quorate::start {

// `quorate member resume`, without and with --rejoin.
enum class OperatorOrder : uint8_t { kNone, kResume, kRejoin };

struct StopFacts {
  OperatorOrder order = OperatorOrder::kNone;
  // All founders have agreed on this member's ZooKeeper files.
  bool is_ready_to_import = false;
  std::optional<consensus::Refusal> refusal = {};  // if a rule has stopped it
  bool has_lost_writes = false;
  bool was_admitted = false;
  std::vector<std::string> members = {};  // their addresses
  EnsembleId ensemble_to_join = {};
  std::optional<consensus::Conflicts::Rival> rival = {};
  bool has_seen_quorum = false;  // as in Restart
};

// Returns the facts that the core knows.
StopFacts FactsOfStop(const consensus::CoreState& core,
                      OperatorOrder order = OperatorOrder::kNone);

// `started` is the plan that opened the member's data. Returns nothing if the
// member stays stopped.
std::optional<Restart> PlanRestart(const StartPlan& started,
                                   const StopFacts& stop);

}  // namespace quorate::start

#endif  // QUORATE_COORD_START_PLAN_RESTART_PLAN_H_
