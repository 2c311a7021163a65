// Fenced lock: do tokens keep the work of two holders apart?
//
// Clients take a lock and show its fencing token with every command to a
// resource, which remembers the newest and refuses older ones.
//
// REPORTED:
//   - one token granted twice;
//   - a token that is not newer than one that had been granted before the lock
//     was asked for;
//   - a command that was carried out after one with a newer token: two holders'
//     work is interleaved;
//   - a command refused although no newer token had been shown;
//   - a lock granted while another holder certainly had it still;
//   - a listing of the queue that is older than an earlier grant.
// NOT SEEN: an overlap of holders of which the older one has lost its session,
// for that is what tokens are for.

#ifndef QUORATE_TESTS_FAULTS_CHECKERS_FENCED_LOCK_H_
#define QUORATE_TESTS_FAULTS_CHECKERS_FENCED_LOCK_H_

#include <cstdint>
#include <string>
#include <vector>

#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/verdict.h"

namespace quorate::faults {

struct LockHold {
  Call call = {};  // of Lock::Acquire()
  std::string lock = {};
  uint64_t token = 0;  // FencingToken::czxid, if the outcome is kOk
  // When the latest write of its session that was answered with success was
  // CALLED, before it began to release the lock: until then it certainly held
  // it. 0: there was none.
  Micros held = 0;
};

// A command, as the resource has decided on it.
struct LockUse {
  std::string lock = {};
  // Counts the decisions of all resources in their order.
  uint64_t number = 0;
  uint64_t token = 0;
  bool accepted = false;
  Call call = {};
};

// A linearizable listing of a lock's queue that was answered.
struct LockListing {
  Call call = {};
  std::string lock = {};
  uint64_t zxid = 0;  // of the queue's last change
};

struct LockHistory {
  std::vector<LockHold> holds = {};        // in any order
  std::vector<LockUse> uses = {};          // in any order
  std::vector<LockListing> listings = {};  // in any order
};

Verdict CheckFencedLocks(const LockHistory& history);

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_CHECKERS_FENCED_LOCK_H_
