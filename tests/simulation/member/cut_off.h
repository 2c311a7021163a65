// A minority of the members is cut off together with all clients, which are
// idle, like the holders of locks. The majority expires their sessions, and no
// client may still count on its session by then.

#ifndef QUORATE_TESTS_SIMULATION_MEMBER_CUT_OFF_H_
#define QUORATE_TESTS_SIMULATION_MEMBER_CUT_OFF_H_

#include <cstdint>

#include "tests/simulation/member/ensemble_options.h"
#include "tests/simulation/member/violation.h"

namespace quorate::simulation {

enum class CutOff {
  kFollowers,          // in both directions
  kFollowersUnheard,   // they still hear the leader
  kFollowersDeaf,      // the leader still hears them
  kLeader,             // alone
  kLeaderAndFollower,  // needs five members; with three it is kLeader
};

// What the first member of the minority goes through before the cut.
enum class Stall {
  kNone,
  kDuringCut,  // it is paused, and finds old messages when it resumes
  kEarlier,    // it was paused several times, which raises election timeouts
};

// Draws heartbeats of up to 2 s, contact limits up to those that match them,
// and sessions down to the default minimum.
EnsembleOptions DrawCutOffOptions(uint64_t seed);

// Reports "clients_expire_first", or "liveness" if the sessions do not all open
// and expire.
EnsembleViolations RunCutOff(CutOff kind, const EnsembleOptions& options,
                             Stall stall = Stall::kNone);

}  // namespace quorate::simulation

#endif  // QUORATE_TESTS_SIMULATION_MEMBER_CUT_OFF_H_
