// Admission: the one pure decision on a change of membership.
//
// DecideAdmission() looks at what a leader knows and answers whether the change
// may be made now; if not, which rule refuses it, by which numbers, and when it
// could be asked again at the earliest. It changes nothing, so a dry run is
// just a call whose answer is not acted on.
//
// Rules 5, 7, 8, 11 to 17 are decided here. The others hold by construction
// elsewhere; PROTOCOL.md lists where.

#ifndef QUORATE_COORD_CONSENSUS_MEMBERSHIP_ADMISSION_H_
#define QUORATE_COORD_CONSENSUS_MEMBERSHIP_ADMISSION_H_

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "coord/base/ids.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/consensus/membership/limits.h"
#include "coord/consensus/membership/rule.h"

namespace quorate::consensus {

// What a leader has seen of one member during its own reign. Times are on the
// leader's clock, in milliseconds; nothing seen in an earlier reign counts
// (rule 13).
struct MemberFacts {
  MemberKey key;
  std::optional<int64_t> last_heard_ms;  // nothing: not heard in this reign
  int64_t heard_since_ms = 0;            // no gap since; if heard at all
  // Rule 12 has held since then without a gap; nothing: it does not hold now.
  std::optional<int64_t> proven_since_ms;
  // Voter since then, as seen by this leader (the reign's start at the
  // earliest); nothing: no voter.
  std::optional<int64_t> voter_since_ms;
  uint64_t lag_records = 0;
  uint64_t lag_bytes = 0;
  int64_t fsync_ms = 0;
  bool is_observer = false;  // see Options::is_observer
  // The part of the lag that is too recent to be acknowledged (link_timer.h).
  uint64_t inflight_records = 0;
  uint64_t inflight_bytes = 0;
  bool disk_hung = false;  // see state/disk_health.h
  // The largest tree that it has memory for; 0 if unlimited or unknown.
  uint64_t max_tree_bytes = 0;
  // It has acknowledged no record to this leader yet, or has received none
  // since some were lost. So nothing shows that records reach it.
  bool awaits_records = false;
  bool link_stuck = false;  // see state/leader/record_losses.h

  uint64_t OverdueRecords() const {
    return lag_records - std::min(lag_records, inflight_records);
  }
  uint64_t OverdueBytes() const {
    return lag_bytes - std::min(lag_bytes, inflight_bytes);
  }
};

// What to say of a member with MemberFacts::link_stuck.
inline constexpr char kStuckLinkCause[] =
    "its link carries heartbeats but no records, as when the path drops large "
    "packets (check the MTU)";

// REQUIRES: `members` has one entry per member of the configuration, the
// leader's own among them, which counts as heard and without lag.
struct AdmissionFacts {
  ConfigurationPtr configuration;  // the newest, committed or not
  bool configuration_committed = false;
  bool own_epoch_committed = false;  // NEWLEADER of this reign is committed
  int64_t now_ms = 0;
  int64_t leader_since_ms = 0;
  // Last promotion that this leader made or found under way.
  std::optional<int64_t> last_promotion_ms;
  // Last automatic removal that this leader made.
  std::optional<int64_t> last_auto_removal_ms;
  // The leader has watched its members without a pause of its own since then:
  // while it stood still it heard nobody, and that says nothing about them.
  int64_t watching_since_ms = 0;
  std::vector<MemberFacts> members;
  // The leader and the address that it advertises, which differs from the
  // configured one if it was started elsewhere.
  MemberId leader;
  std::string leader_address;
  uint64_t tree_bytes = 0;  // the memory that the tree takes now
};

// REQUIRES: the member belongs to the configuration.
const MemberFacts& FactsOf(const AdmissionFacts& facts, MemberId id);

struct AdmissionDecision {
  enum class Outcome {
    kAccepted,     // `next` is the configuration to append
    kAlreadyMade,  // a change with this id was accepted before
    kRefused,      // see `refusal`
    kInvalid,      // see `error`: it could never be accepted
  };
  Outcome outcome = Outcome::kInvalid;
  Refusal refusal;
  absl::Status error;
  Configuration next;
  // Version of the stable configuration that the change leads or led to.
  uint64_t version = 0;
};

AdmissionDecision DecideAdmission(const MembershipChange& change,
                                  const AdmissionFacts& facts);

// The second half of rule 15. Recent contact does not prove that a member still
// runs, so an accepted change is appended only after the members that it will
// depend on have answered a round of heartbeats that began after the request.
// Returns nothing if `answered` holds for enough of them, or none is needed.
// REQUIRES: DecideAdmission() accepted `change` on this configuration.
std::optional<Refusal> CheckAnswers(const MembershipChange& change,
                                    const AdmissionFacts& facts,
                                    absl::FunctionRef<bool(MemberId)> answered);

// Rule 12 by itself: nothing if `member` is fit to be promoted at `now_ms`.
// Leaders ask it on every tick, to keep proven_since_ms.
std::optional<Refusal> CheckProven(const MemberFacts& member,
                                   const Limits& limits, int64_t now_ms);

// Rule 14's word: has voted, heard without a gap, for the stabilisation time.
bool IsSeasoned(const MemberFacts& member, const Limits& limits,
                int64_t now_ms);

// When `member` will be, or has been, seasoned if it stays in contact; nothing
// if it has no vote or is not in contact.
std::optional<int64_t> SeasonedAtMs(const MemberFacts& member,
                                    const Limits& limits, int64_t now_ms);

// Rule 15's word: heard from within contact_ms.
bool IsInContact(const MemberFacts& member, const Limits& limits,
                 int64_t now_ms);

// Rule 15: it is in contact, its link is not stuck and its disk does not hang,
// so a quorum can count on it.
bool IsUp(const MemberFacts& member, const Limits& limits, int64_t now_ms);

// Rule 12: whether the learner has memory for the tree, or at least as much as
// some voter has.
bool CanHoldTree(const MemberFacts& learner, const AdmissionFacts& facts);

// Rule 17's word: not heard from for dead_ms, counted at the earliest from the
// start of this leader's reign.
bool IsDead(const MemberFacts& member, const AdmissionFacts& facts);

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_MEMBERSHIP_ADMISSION_H_
