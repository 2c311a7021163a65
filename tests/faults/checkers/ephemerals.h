// Ephemerals: do they live as long as their session, and no longer?
//
// REPORTED:
//   - an ephemeral that was gone while its session was certainly open: its
//     create had been acknowledged, nobody had asked to delete it, and the
//     session had a write answered that was called later;
//   - one that is there after Close() of its session has returned OK;
//   - one that is there longer than timeout and bound after the last that its
//     client can have said, in calm times: without unrest, and while looks were
//     answered. This is the only check of timing, and it comes last;
//   - one of a session that has certainly not created it;
//   - one that was seen gone and is there again, though it was created once.
// NOT SEEN: a session that ends before its timeout while its client says
// nothing.

#ifndef QUORATE_TESTS_FAULTS_CHECKERS_EPHEMERALS_H_
#define QUORATE_TESTS_FAULTS_CHECKERS_EPHEMERALS_H_

#include <cstdint>
#include <string>
#include <vector>

#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/verdict.h"

namespace quorate::faults {

enum class EphemeralAction { kCreate, kDelete, kLook };

struct EphemeralOperation {
  Call call = {};
  EphemeralAction action = EphemeralAction::kLook;
  std::string path = {};
  // Of a create: the session that asks. Of a look, which is a linearizable read
  // that was answered: Stat::ephemeral_owner; 0: there was no such znode.
  int64_t session = 0;
};

struct EphemeralSession {
  int64_t id = 0;
  Micros timeout = 0;  // as negotiated
  // When the latest of its writes that were answered with success was CALLED:
  // until then the ensemble had not ended it. Set it with every such write.
  Micros alive = 0;
  // After this nothing that its client has sent can reach a member: the client
  // was killed, or every way was cut and stayed so. kNever: it can still speak.
  Micros silent = kNever;
  // When its Close() has returned OK. kNever: it has not.
  Micros closed = kNever;
};

// A time in which sessions may not be ended in time: members were at fault, or
// there may have been an election.
struct Unrest {
  Micros from = 0;
  Micros to = kNever;
};

struct EphemeralHistory {
  std::vector<EphemeralOperation> operations = {};  // in any order
  std::vector<EphemeralSession> sessions = {};
  std::vector<Unrest> unrest = {};
};

// `bound`: how much later than its timeout a silent session may end, counted
// from its silence or the last unrest before the look.
Verdict CheckEphemerals(const EphemeralHistory& history, Micros bound);

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_CHECKERS_EPHEMERALS_H_
