// Restart: what a member that has stopped passes on to the next one in the same
// process. PlanRestart() returns it, and PlanStart() reads it.

#ifndef QUORATE_COORD_START_PLAN_RESTART_H_
#define QUORATE_COORD_START_PLAN_RESTART_H_

#include <cstdint>
#include <string>
#include <vector>

#include "coord/base/ids.h"

namespace quorate::start {

struct Restart {
  enum class Step : uint8_t {
    kNone,    // the first start
    kImport,  // it founds the ensemble from ZooKeeper's files first
    kResume,  // an operator has lifted its stop
    kJoinUnderNewId,
  };

  Step step = Step::kNone;
  // How many ids it has taken in a row without being admitted.
  int new_ids = 0;
  // The seeds of the flags, and the members that it has learnt of since.
  std::vector<std::string> seeds = {};
  // The ensemble that a new id is for, if it knows one.
  EnsembleId ensemble = {};
  // See coord/server/ordered_start.h.
  bool has_seen_quorum = false;

  bool operator==(const Restart&) const = default;
};

}  // namespace quorate::start

#endif  // QUORATE_COORD_START_PLAN_RESTART_H_
