// Membership: was there ever more than one leader able to commit, and did each
// change of the members keep the rules?
//
// REPORTED:
//   - two members that lead in one epoch;
//   - two ensembles that have leaders, or acknowledge writes;
//   - one zxid for two writes, or a write whose zxid is below that of a write
//     acknowledged before it began: two leaders committed side by side;
//   - a leader of a later epoch without a change that was done before;
//   - a removed member that leads later, or is a member again, or is no longer
//     remembered as removed;
//   - under one leader: two contents of one configuration version, a version
//     that goes back, a joint configuration that is followed by anything but
//     the stable one that it leads to, voters that change without a joint one.
// NOT SEEN: two leaders of which one could not commit, which is no fault;
// configurations between two looks.

#ifndef QUORATE_TESTS_FAULTS_CHECKERS_MEMBERSHIP_H_
#define QUORATE_TESTS_FAULTS_CHECKERS_MEMBERSHIP_H_

#include <cstdint>
#include <string>
#include <vector>

#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/verdict.h"

namespace quorate::faults {

// A member that said it leads, and the configuration that it had. Ask it for
// Status, Members and Status again, and record it only if it led in the same
// epoch both times: then the configuration is one of that epoch.
struct LeaderSighting {
  Call call = {};  // of all three
  std::string ensemble = {};
  uint64_t member = 0;
  uint32_t epoch = 0;
  uint64_t version = 0;  // of the configuration
  // Members, by id, ascending.
  std::vector<uint64_t> voters = {};
  std::vector<uint64_t> outgoing =
      {};  // voters that are left; empty: not joint
  std::vector<uint64_t> learners = {};
  std::vector<uint64_t> removed = {};
};

// A change that was reported as DONE.
struct DoneChange {
  // Of the ChangeState() that said so.
  Call call = {};
  std::string ensemble = {};
  uint32_t epoch = 0;    // of the leader that said so, or a later one
  uint64_t version = 0;  // that it has led to
  std::vector<uint64_t> removed = {};
};

// Any write that was acknowledged.
struct AcknowledgedWrite {
  Call call = {};
  std::string ensemble = {};
  uint64_t zxid = 0;
};

struct MembershipHistory {
  std::vector<LeaderSighting> leaders = {};  // in any order, as are the others
  std::vector<DoneChange> changes = {};
  std::vector<AcknowledgedWrite> writes = {};
};

Verdict CheckMembership(const MembershipHistory& history);

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_CHECKERS_MEMBERSHIP_H_
