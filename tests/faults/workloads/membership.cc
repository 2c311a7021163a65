// Membership: who says that it leads, which members it has, and who
// acknowledges writes. Asks each member by itself.

#include "tests/faults/checkers/membership.h"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "absl/memory/memory.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "coord/base/seeded_random.h"
#include "coord/client/admin.h"
#include "coord/client/types.h"
#include "proto/coord/v1/admin.pb.h"
#include "tests/faults/checkers/call.h"
#include "tests/faults/checkers/json_lines.h"
#include "tests/faults/checkers/verdict.h"
#include "tests/faults/links/node.h"
#include "tests/faults/workloads/all.h"
#include "tests/faults/workloads/clients.h"
#include "tests/faults/workloads/clock.h"
#include "tests/faults/workloads/outcome.h"
#include "tests/faults/workloads/workload.h"

namespace quorate::faults {
namespace {

constexpr int kWriters = 3;
constexpr int64_t kPatienceMs = 2'000;

std::vector<uint64_t> Sorted(std::vector<uint64_t> ids) {
  std::sort(ids.begin(), ids.end());
  return ids;
}

LeaderSighting SightingOf(const coord::v1::StatusResponse& status,
                          const coord::v1::MembersResponse& members) {
  LeaderSighting sighting = {.ensemble = status.ensemble_id(),
                             .member = status.member_id(),
                             .epoch = status.epoch(),
                             .version = members.configuration_version()};
  for (const coord::v1::MemberInfo& member : members.members()) {
    if (member.voter()) sighting.voters.push_back(member.id());
    if (member.outgoing_voter()) sighting.outgoing.push_back(member.id());
    if (!member.voter() && !member.outgoing_voter()) {
      sighting.learners.push_back(member.id());
    }
  }
  sighting.voters = Sorted(std::move(sighting.voters));
  sighting.outgoing = Sorted(std::move(sighting.outgoing));
  sighting.learners = Sorted(std::move(sighting.learners));
  sighting.removed =
      Sorted({members.removed().begin(), members.removed().end()});
  return sighting;
}

class Membership final : public Workload {
 public:
  explicit Membership(Setting given) : Workload(std::move(given)) {}

  absl::Status Prepare() override { return MakeRoot(); }

  void Start() override {
    clients_.Add(Paced(4), [this] {
      for (const Node member : setting().site.Members()) LookAt(member);
    });
    for (int i = 0; i < kWriters; ++i) {
      const auto random = std::make_shared<SeededRandom>(
          setting().seed + static_cast<uint64_t>(i));
      clients_.Add(Paced(6), [this, random] { WriteThroughAny(*random); });
    }
  }
  void Stop() override { clients_.Stop(); }

  absl::Status Finish() override {
    for (const Node member : setting().site.Members()) LookAt(member);
    return absl::OkStatus();
  }

  Verdict Check(const Circumstances& circumstances) override {
    history_.changes = circumstances.changes;
    return CheckMembership(history_);
  }
  std::string History() const override { return ToJson(history_); }

 private:
  // For one call to one member.
  std::unique_ptr<client::AdminClient> Connect(std::string address) const {
    auto admin =
        client::AdminClient::Create({.endpoints = {std::move(address)},
                                     .timeout_ms = kPatienceMs,
                                     .tls = setting().site.ClientTls()});
    return admin.ok() ? *std::move(admin) : nullptr;
  }

  void LookAt(Node member) {
    const std::string address = setting().site.DirectAddressOf(member);
    const auto admin = Connect(address);
    if (admin == nullptr) return;
    Call call = Call::By(0, Now());
    const auto before = admin->Status(address);
    if (!before.ok() || before->role() != "leader") return;
    const auto members = admin->Members();
    const auto after = admin->Status(address);
    call.End(Outcome::kOk, Now());
    if (!members.ok() || !members->from_leader() ||
        members->leader_id() != before->member_id() || !after.ok() ||
        after->role() != "leader" || after->epoch() != before->epoch()) {
      return;
    }
    LeaderSighting sighting = SightingOf(*before, *members);
    sighting.call = call;
    const std::lock_guard<std::mutex> lock(mutex_);
    history_.leaders.push_back(std::move(sighting));
  }

  // A member that is no leader hands it to the one that it believes in.
  void WriteThroughAny(SeededRandom& random) {
    const std::vector<Node> members = setting().site.Members();
    const auto admin = Connect(
        setting().site.AddressOf(members[random.Below(members.size())]));
    if (admin == nullptr) return;
    AcknowledgedWrite write = {.call = Call::By(NewClient(), Now())};
    // The same bytes as before: only its zxid matters.
    const absl::StatusOr<client::WriteResult> done =
        admin->Write(client::SetData{.path = root(), .data = "x"});
    write.call.End(OutcomeOf(done.status()), Now());
    tally_.Add(write.call.called, write.call.returned, write.call.outcome);
    if (!done.ok()) return;
    write.ensemble = admin->pin().ensemble_id;
    write.zxid = done->zxid;
    const std::lock_guard<std::mutex> lock(mutex_);
    history_.writes.push_back(std::move(write));
  }

  Clients clients_;
  std::mutex mutex_;
  MembershipHistory history_;
};

}  // namespace

std::unique_ptr<Workload> MakeMembership(Setting setting) {
  return absl::make_unique<Membership>(std::move(setting));
}

}  // namespace quorate::faults
