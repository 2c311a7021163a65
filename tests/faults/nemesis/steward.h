// Steward: keeps the ensemble at its size while members lose their data, and
// newcomers arrive; as an operator would, and by the rules.
//
// At most one member is without its data at a time: an ensemble that loses
// acknowledged data at a majority cannot keep its word, whoever it is. Whoever
// has lost it is replaced by a newcomer with another id. Who was removed goes
// on running until Dismiss().
//
// For the one thread that starts and stops the site's processes.

#ifndef QUORATE_TESTS_FAULTS_NEMESIS_STEWARD_H_
#define QUORATE_TESTS_FAULTS_NEMESIS_STEWARD_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "coord/base/seeded_random.h"
#include "coord/client/admin.h"
#include "proto/coord/v1/admin.pb.h"
#include "tests/faults/checkers/membership.h"
#include "tests/faults/links/node.h"
#include "tests/faults/site/site.h"

namespace quorate::faults {

struct VoterChanges {
  int64_t refused = 0;    // requests for a promotion that a rule refused
  int64_t completed = 0;  // times that the leader was seen with other voters
};

class Steward {
 public:
  // `size`: how many voters there are in calm times: the founders.
  Steward(Site& site, size_t size, uint64_t seed)
      : site_(site), size_(size), random_(seed) {}

  // All that have their data and were not removed, newcomers too.
  std::vector<Node> Members() const;
  // Nobody is surprised if it ends: it is to go, or has lost its data.
  bool MayEnd(Node member) const;
  // Nobody is without its data, or on its way in or out.
  bool IsWhole() const { return whole_; }

  // Its data is gone or damaged. REQUIRES: IsWhole().
  void Lose(Node member);
  // Its data is gone, and it must vote again without any help. Only then do
  // later steps replace it. REQUIRES: IsWhole().
  void AwaitHealing(Node member);
  // Gives it a new address. Later steps update the ensemble's configuration.
  // REQUIRES: IsWhole().
  absl::Status Readdress(Node member);
  // Members have their disks again. Later steps remove the learners that have
  // joined in their places, and update the addresses.
  void Reconcile() { whole_ = false; }
  // It is never asked to go.
  void Spare(Node member) { spared_ = member; }
  // So many newcomers at once; later as many others have to go. It asks to
  // promote them as soon as they are learners, as a hurried operator does.
  absl::Status Invite(int count);
  // Asks `leader` once to remove all of `voters` in one change. If that change
  // completes, later steps replace them.
  void RemoveAtOnce(Node leader, const std::vector<Node>& voters);

  // Does what can be done now towards `size` voters that have their data. Takes
  // some seconds at most; to be called again and again.
  void Step();
  // Stops who was removed or has lost its data.
  absl::Status Dismiss();
  // Throws away what those have left behind. REQUIRES: Dismiss() was OK.
  absl::Status Forget();

  // Changes of the members that were done, since the last call.
  std::vector<DoneChange> TakeChanges() { return std::move(changes_); }
  VoterChanges TakeVoterChanges() { return std::exchange(voter_changes_, {}); }
  // What stands in the way, for people.
  const std::string& trouble() const { return trouble_; }

 private:
  void PromoteTooEarly(client::AdminClient& admin);
  void NoteVoters(const coord::v1::MembersResponse& all);
  // True: a change is still under way.
  bool IsChanging(client::AdminClient& admin);
  // Returns true while the member of AwaitHealing() does not vote yet.
  bool IsHealing(const coord::v1::MembersResponse& all);
  // True: a learner has joined from an empty disk that is gone again.
  bool RemoveSuccessor(client::AdminClient& admin,
                       const coord::v1::MembersResponse& all);
  // True: a member's address in the configuration is out of date.
  bool UpdateAddress(client::AdminClient& admin,
                     const coord::v1::MembersResponse& all);
  void Propose(client::AdminClient& admin,
               const coord::v1::MembersResponse& all);
  void Change(client::AdminClient& admin,
              coord::v1::ChangeMembershipRequest request);

  Site& site_;
  const size_t size_;
  SeededRandom random_;
  Node spared_ = kClients;
  bool whole_ = true;
  std::optional<Node> healing_;
  std::set<Node> lost_;
  std::set<Node> leaving_;  // somebody was asked to remove it
  std::set<Node> removed_;
  std::optional<uint64_t> change_;  // under way: its id
  std::vector<DoneChange> changes_;
  std::set<uint64_t> voters_;  // as last seen
  VoterChanges voter_changes_;
  std::string trouble_;
};

}  // namespace quorate::faults

#endif  // QUORATE_TESTS_FAULTS_NEMESIS_STEWARD_H_
