#include "tests/simulation/member/checks/checks.h"
#include "tests/simulation/member/checks/replay.h"
#include "tests/simulation/member/history.h"
#include "tests/simulation/member/violation.h"

namespace quorate::simulation {

Replay CheckHistory(const History& history, EnsembleViolations& violations) {
  Replay replay = CheckAnswers(history, violations);
  CheckWritesOnce(history, replay, violations);
  CheckRealTime(history, violations);
  CheckNeverBack(history, violations);
  CheckFifo(history, replay, violations);
  CheckFence(history, replay, violations);
  CheckWatches(history, replay, violations);
  CheckSessions(history, replay, violations);
  CheckEphemerals(history, replay, violations);
  CheckSequentials(history, violations);
  return replay;
}

}  // namespace quorate::simulation
