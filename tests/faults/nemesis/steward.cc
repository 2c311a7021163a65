#include "tests/faults/nemesis/steward.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "coord/base/lineage.h"
#include "coord/client/admin.h"
#include "proto/coord/v1/admin.pb.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/links/node.h"
#include "tests/faults/site/site.h"
#include "tests/faults/workloads/clock.h"

namespace quorate::faults {
namespace {

using coord::v1::ChangeMembershipRequest;
using coord::v1::ChangeMembershipResponse;
using coord::v1::MembersResponse;

constexpr int64_t kPatienceMs = 1'500;
constexpr absl::Duration kToStop = absl::Seconds(10);
constexpr absl::Duration kToBeAdmitted = absl::Seconds(10);

// Otherwise it is the id that a node has taken after it was wiped.
bool IsNode(uint64_t id) { return id < kLineages; }
Node NodeOf(uint64_t id) { return static_cast<Node>(id % kLineages); }

// Of a leader that there is, or was.
uint32_t NewestEpoch(const Site& site) {
  uint32_t epoch = 0;
  for (const Node member : site.Members()) {
    if (site.StateOf(member) != NodeState::kRunning) continue;
    const auto status = site.LookAtMember(member);
    if (status.ok()) epoch = std::max(epoch, status->epoch());
  }
  return epoch;
}

// A member that was cut off may hold a change that the leader does not know.
bool IsAnyJoint(const Site& site, const std::vector<Node>& members) {
  return std::ranges::any_of(members, [&](Node member) {
    if (site.StateOf(member) != NodeState::kRunning) return false;
    const auto status = site.LookAtMember(member);
    return status.ok() && status->joint();
  });
}

// Asks the members past all links, as one who sits at the machine.
std::unique_ptr<client::AdminClient> Connect(const Site& site,
                                             const std::vector<Node>& members) {
  client::AdminOptions options = {
      .endpoints = {}, .timeout_ms = kPatienceMs, .tls = site.ClientTls()};
  for (const Node member : members) {
    if (site.StateOf(member) == NodeState::kRunning) {
      options.endpoints.push_back(site.DirectAddressOf(member));
    }
  }
  auto admin = client::AdminClient::Create(std::move(options));
  return admin.ok() ? *std::move(admin) : nullptr;
}

}  // namespace

std::vector<Node> Steward::Members() const {
  std::vector<Node> members;
  for (const Node member : site_.Members()) {
    if (lost_.count(member) == 0 && removed_.count(member) == 0) {
      members.push_back(member);
    }
  }
  return members;
}

bool Steward::MayEnd(Node member) const {
  return lost_.count(member) != 0 || removed_.count(member) != 0 ||
         leaving_.count(member) != 0;
}

void Steward::Lose(Node member) {
  whole_ = false;
  lost_.insert(member);
}

void Steward::AwaitHealing(Node member) {
  whole_ = false;
  healing_ = member;
}

bool Steward::IsHealing(const MembersResponse& all) {
  if (!healing_.has_value()) return false;
  trouble_ = absl::StrCat(NameOf(*healing_), " has not healed by itself");
  for (const coord::v1::MemberInfo& member : all.members()) {
    if (member.voter() && !IsNode(member.id()) &&
        NodeOf(member.id()) == *healing_) {
      // The faults know members by their first ids, so a newcomer takes over.
      Lose(*std::exchange(healing_, std::nullopt));
      return false;
    }
  }
  return true;
}

absl::Status Steward::Readdress(Node member) {
  absl::Status status = site_.Readdress(member);
  if (status.ok()) whole_ = false;
  return status;
}

absl::Status Steward::Invite(int count) {
  whole_ = false;
  const std::unique_ptr<client::AdminClient> admin = Connect(site_, Members());
  for (int i = 0; i < count; ++i) {
    const absl::Status joined = site_.Join().status();
    if (!joined.ok()) return joined;
  }
  if (admin != nullptr) PromoteTooEarly(*admin);
  return absl::OkStatus();
}

void Steward::RemoveAtOnce(Node leader, const std::vector<Node>& voters) {
  whole_ = false;
  ChangeMembershipRequest request;
  request.mutable_remove()->Add(voters.begin(), voters.end());
  const std::unique_ptr<client::AdminClient> admin = Connect(site_, {leader});
  if (admin != nullptr) Change(*admin, std::move(request));
}

void Steward::PromoteTooEarly(client::AdminClient& admin) {
  const absl::Time deadline = absl::Now() + kToBeAdmitted;
  // On a slow machine, the first newcomer qualifies while the others start.
  const auto refused = voter_changes_.refused;
  while (voter_changes_.refused == refused && absl::Now() < deadline) {
    absl::SleepFor(absl::Milliseconds(20));
    const absl::StatusOr<MembersResponse> all = admin.Members();
    if (!all.ok()) continue;
    // Another fault may have taken the quorum.
    if (!all->from_leader()) return;
    NoteVoters(*all);
    ChangeMembershipRequest request;
    for (const coord::v1::MemberInfo& member : all->members()) {
      if (!member.voter()) request.add_promote(member.id());
    }
    if (request.promote_size() > 0) Change(admin, std::move(request));
  }
}

void Steward::NoteVoters(const MembersResponse& all) {
  if (!all.from_leader() || all.joint()) return;
  std::set<uint64_t> voters;
  for (const coord::v1::MemberInfo& member : all.members()) {
    if (member.voter()) voters.insert(member.id());
  }
  if (!voters_.empty() && voters != voters_) ++voter_changes_.completed;
  voters_ = std::move(voters);
}

void Steward::Step() {
  if (whole_) return;
  const std::unique_ptr<client::AdminClient> admin = Connect(site_, Members());
  if (admin == nullptr || IsChanging(*admin)) return;
  const absl::StatusOr<MembersResponse> all = admin->Members();
  if (all.ok()) NoteVoters(*all);
  if (!all.ok()) {
    trouble_ = absl::StrCat("nobody tells who the members are: ",
                            all.status().message());
  } else if (!all->from_leader() || all->joint()) {
    trouble_ = all->joint() ? "a joint configuration" : "no leader";
  } else if (!IsHealing(*all) && !RemoveSuccessor(*admin, *all) &&
             !UpdateAddress(*admin, *all)) {
    Propose(*admin, *all);
  }
}

bool Steward::IsChanging(client::AdminClient& admin) {
  if (!change_.has_value()) return false;
  DoneChange done = {.call = Call::By(0, Now())};
  const auto state = admin.ChangeState(*change_);
  if (!state.ok()) return true;
  if (state->state() == "DONE") {
    done.call.End(Outcome::kOk, Now());
    // Nobody else removes members, so what is read now held for then, too.
    const absl::StatusOr<MembersResponse> all = admin.Members();
    if (!all.ok()) return true;
    done.ensemble = all->ensemble_id();
    done.epoch = NewestEpoch(site_);
    done.version = state->version();
    done.removed.assign(all->removed().begin(), all->removed().end());
    changes_.push_back(std::move(done));
  }
  if (state->state() != "PENDING" && state->state() != "JOINT" &&
      state->state() != "COMMITTED") {
    change_.reset();
  }
  return change_.has_value();
}

bool Steward::RemoveSuccessor(client::AdminClient& admin,
                              const MembersResponse& all) {
  for (const coord::v1::MemberInfo& member : all.members()) {
    if (IsNode(member.id()) || member.voter()) continue;
    ChangeMembershipRequest request;
    request.add_remove(member.id());
    Change(admin, std::move(request));
    return true;
  }
  return false;
}

bool Steward::UpdateAddress(client::AdminClient& admin,
                            const MembersResponse& all) {
  for (const coord::v1::MemberInfo& member : all.members()) {
    const Node node = NodeOf(member.id());
    const std::string address = site_.AddressOf(node);
    if (member.address() == address || lost_.contains(node)) continue;
    ChangeMembershipRequest request;
    request.mutable_update()->set_id(member.id());
    request.mutable_update()->set_address(address);
    Change(admin, std::move(request));
    return true;
  }
  return false;
}

void Steward::Propose(client::AdminClient& admin, const MembersResponse& all) {
  std::vector<Node> voters;    // with their data
  std::vector<Node> learners;  // likewise
  std::vector<Node> lost;
  std::set<Node> known;
  for (const coord::v1::MemberInfo& member : all.members()) {
    const Node node = NodeOf(member.id());
    known.insert(node);
    (lost_.count(node) != 0 ? lost
     : member.voter()       ? voters
                            : learners)
        .push_back(node);
  }
  for (const uint64_t id : all.removed()) {
    if (IsNode(id)) removed_.insert(static_cast<Node>(id));
  }
  const std::vector<Node> mine = Members();
  const bool arriving = std::any_of(mine.begin(), mine.end(), [&](Node node) {
    return known.count(node) == 0;
  });
  ChangeMembershipRequest request;
  if (all.members_size() == static_cast<int>(learners.size()) + 1 &&
      !learners.empty()) {
    // The only voter promotes nobody automatically.
    request.add_promote(static_cast<uint64_t>(learners.front()));
    return Change(admin, std::move(request));
  }
  if (!lost.empty()) {
    const auto gone = std::ranges::find(
        all.members(), lost.front(), [](const coord::v1::MemberInfo& member) {
          return NodeOf(member.id());
        });
    request.add_remove(gone->id());
    // In one change, as four voters of whom one is dead would be worse off.
    if (voters.size() < size_ && !learners.empty()) {
      request.add_promote(static_cast<uint64_t>(learners.front()));
    }
    const size_t after =
        voters.size() + static_cast<size_t>(request.promote_size());
    if (after >= size_) return Change(admin, std::move(request));
  } else if (voters.size() > size_ && learners.empty() && !arriving) {
    voters.erase(std::remove(voters.begin(), voters.end(), spared_),
                 voters.end());
    request.add_remove(
        static_cast<uint64_t>(voters[random_.Below(voters.size())]));
    return Change(admin, std::move(request));
  }
  if (arriving || !learners.empty()) {
    trouble_ = "newcomers are on their way in";
  } else if (voters.size() < size_) {
    const absl::Status joined = site_.Join().status();
    trouble_ =
        joined.ok() ? "a newcomer was started" : std::string(joined.message());
  } else if (IsAnyJoint(site_, mine)) {
    trouble_ = "a member still has a joint configuration";
  } else {
    leaving_.clear();  // A member whose removal was undone must not exit.
    trouble_.clear();
    whole_ = true;
  }
}

void Steward::Change(client::AdminClient& admin,
                     ChangeMembershipRequest request) {
  request.set_change_id(random_.Next() | 1);
  request.set_allow_fewer(true);
  for (const uint64_t id : request.remove()) {
    if (IsNode(id)) leaving_.insert(static_cast<Node>(id));
  }
  const absl::StatusOr<ChangeMembershipResponse> answer =
      admin.ChangeMembership(request);
  // Whoever has not answered may have taken it.
  if (!answer.ok() ||
      answer->outcome() == ChangeMembershipResponse::OUTCOME_ACCEPTED) {
    change_ = request.change_id();
    trouble_ = "a change is under way";
    return;
  }
  if (request.promote_size() > 0 && answer->refusal().rule() != 0)
    ++voter_changes_.refused;
  // By a rule, as a rule: the next step asks again.
  trouble_ = answer->refusal().message();
}

absl::Status Steward::Dismiss() {
  for (const Node node : site_.Members()) {
    if (lost_.count(node) == 0 && removed_.count(node) == 0) continue;
    const absl::Status stopped = site_.Stop(node, kToStop);
    if (!stopped.ok()) return stopped;
  }
  return absl::OkStatus();
}

absl::Status Steward::Forget() {
  for (const Node node : site_.Members()) {
    if (lost_.count(node) == 0 && removed_.count(node) == 0) continue;
    const absl::Status wiped = site_.Wipe(node);
    if (!wiped.ok()) return wiped;
    site_.Forget(node);
  }
  return absl::OkStatus();
}

}  // namespace quorate::faults
