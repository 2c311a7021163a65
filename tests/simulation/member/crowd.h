// Crowd: frozen, slow and dying clients among healthy ones, on members with
// little memory for replies. Nothing else fails.
//
// It checks that a healthy client gets every answer within a second and keeps
// its connection ("isolation"), and that the ephemerals of a dead client go
// neither early nor late ("ends_on_time").

#ifndef QUORATE_TESTS_SIMULATION_MEMBER_CROWD_H_
#define QUORATE_TESTS_SIMULATION_MEMBER_CROWD_H_

#include <cstdint>
#include <vector>

#include "tests/simulation/member/violation.h"

namespace quorate::simulation {

// Ways in which the simulated front end breaks its contract, to show that the
// checks can fail.
enum class CrowdSabotage : uint8_t {
  kNone,
  kHideProgress,   // it never reports what healthy clients take
  kKeepDeadAlive,  // it invents signs of life
};

struct CrowdResult {
  std::vector<EnsembleViolation> violations;
  int healthy_answers = 0;
  int stalled_clients_closed = 0;
  int sessions_ended = 0;
};

CrowdResult RunCrowd(uint64_t seed, CrowdSabotage sabotage);

}  // namespace quorate::simulation

#endif  // QUORATE_TESTS_SIMULATION_MEMBER_CROWD_H_
