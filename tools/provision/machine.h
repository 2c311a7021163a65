// Machines: the members of an ensemble, grouped as an operator thinks of them.
//
// A machine that loses its disk returns under a new id. While it heals, it is
// two members: the lost voter, and a learner that stands in for it. Pure.

#ifndef QUORATE_TOOLS_PROVISION_MACHINE_H_
#define QUORATE_TOOLS_PROVISION_MACHINE_H_

#include <cstdint>
#include <limits>
#include <string>
#include <vector>

#include "proto/coord/v1/admin.pb.h"

namespace quorate::tools {

struct Machine {
  uint64_t id = 0;  // its newest member
  uint64_t first_id = 0;
  std::vector<uint64_t> lost_voters;  // not empty while it heals
  std::string address;
  bool voter = false;    // it votes, or will once it has healed
  bool leaving = false;  // the change in progress removes it
  bool heard = false;    // the leader is in contact with its newest member
  // The leader's verdict on its newest member. It is SILENT unless `heard`.
  coord::v1::MemberInfo::Fitness fitness =
      coord::v1::MemberInfo::FITNESS_SILENT;
  // The leader's history shows that it was removed, and has joined again.
  bool rejoined = false;
  // The removed ids that it has had.
  std::vector<uint64_t> former_ids;

  bool HasHad(uint64_t member_id) const;
};

// A machine counts as heard only if its last message is younger than
// `heard_within_ms`, and within the ensemble's contact_ms.
std::vector<Machine> MachinesOf(
    const coord::v1::MembersResponse& members,
    int64_t heard_within_ms = std::numeric_limits<int64_t>::max());

// Names the machine, its trouble and the remedy. Returns "" if it is fit.
std::string DescribeTrouble(const Machine& machine);

std::string DescribeCutLink(const coord::v1::CutLink& link);
// If `request` removes a voter, describes the cut links between the others.
std::vector<std::string> WarningsOfCutLinks(
    const coord::v1::MembersResponse& members,
    const coord::v1::ChangeMembershipRequest& request);
// The same, and a warning if `request` reduces the voters to fewer than three,
// or takes the last spare one.
std::vector<std::string> WarningsOfRemoval(
    const coord::v1::MembersResponse& members,
    const coord::v1::ChangeMembershipRequest& request);

// Returns the machine that has or has had `id`, or nullptr if there is not
// exactly one.
const Machine* FindMachine(const std::vector<Machine>& machines, uint64_t id);
const Machine* FindMachineAt(const std::vector<Machine>& machines,
                             const std::string& address);

inline bool IsLearner(const coord::v1::MemberInfo& member) {
  return !member.voter() && !member.outgoing_voter();
}

// Whether the leader's quorum can count on it, if only after it has caught up.
inline bool CountsAsUp(const coord::v1::MemberInfo& member) {
  return member.fitness() == coord::v1::MemberInfo::FITNESS_FIT ||
         member.fitness() == coord::v1::MemberInfo::FITNESS_LAGGING;
}

// Returns nullptr if `id` is not a member.
const coord::v1::MemberInfo* FindMember(
    const coord::v1::MembersResponse& members, uint64_t id);
bool WasRemoved(const coord::v1::MembersResponse& members, uint64_t id);

// Whether the leader has finished the last change, so that removed members may
// be shut down (rule 18).
bool IsSettled(const coord::v1::MembersResponse& members);

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_PROVISION_MACHINE_H_
