// Changes of membership that operators ask for, and what a leader decides.

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "coord/base/check.h"
#include "coord/base/ids.h"
#include "coord/consensus/membership/admission.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/consensus/membership/limits.h"
#include "coord/consensus/testing/test_facts.h"
#include "coord/rpc/codec/admin_codec.h"
#include "google/protobuf/text_format.h"
#include "proto/coord/v1/admin.pb.h"
#include "tests/fuzz/fuzz.h"

namespace quorate::fuzz {
namespace {

namespace v1 = coord::v1;
using consensus::Configuration;
using Outcome = consensus::AdmissionDecision::Outcome;

// Voters 1 to 3 and learner 4, in good health: what makes sense is accepted.
Configuration Present() {
  Configuration::Parts parts;
  parts.ensemble = EnsembleId{1, 2};
  parts.version = 7;
  for (uint64_t id = 1; id <= 4; ++id) {
    parts.members.push_back({.id = {id},
                             .incarnation = {id},
                             .address = "host:" + std::to_string(id),
                             .voter = id < 4});
  }
  parts.removed = {MemberId{9}};
  parts.changes = {{.change_id = 5, .version = 7}};
  const absl::StatusOr<Configuration> present = Configuration::FromParts(parts);
  QUORATE_CHECK(present.ok());
  return *present;
}

void CheckDecision(const consensus::MembershipChange& change,
                   const consensus::AdmissionFacts& facts) {
  const consensus::AdmissionDecision decision =
      consensus::DecideAdmission(change, facts);
  const v1::ChangeMembershipResponse response = rpc::DescribeDecision(decision);
  std::string bytes;
  QUORATE_CHECK(response.SerializeToString(&bytes));
  QUORATE_CHECK(response.has_refusal() ==
                (decision.outcome == Outcome::kRefused ||
                 decision.outcome == Outcome::kInvalid));
  if (decision.outcome == Outcome::kInvalid) {
    QUORATE_CHECK(absl::IsInvalidArgument(decision.error));
  }
  if (decision.outcome != Outcome::kAccepted) return;
  // Members read it from the log, and must not find it broken.
  const Configuration& next = decision.next;
  QUORATE_CHECK(Configuration::FromParts(next.parts()).ok());
  QUORATE_CHECK(next.version() == facts.configuration->version() + 1);
  QUORATE_CHECK(consensus::ValidateLimits(next.limits()).ok());
  if (next.IsJoint()) {
    QUORATE_CHECK(Configuration::FromParts(next.LeaveJoint().parts()).ok());
  }
}

std::string Wire(const std::string& text) {
  v1::ChangeMembershipRequest request;
  QUORATE_CHECK(google::protobuf::TextFormat::ParseFromString(text, &request));
  return request.SerializeAsString();
}

std::vector<std::string> Seeds() {
  return {Wire("change_id: 8 expected_version: 7 promote: 4"),
          Wire("change_id: 8 remove: 3"),
          Wire("change_id: 8 promote: 4 remove: 1"),
          Wire("change_id: 8 add_learners { id: 5 incarnation: 6 address: "
               "'host:5' }"),
          Wire("dry_run: true remove: 4"),
          Wire("change_id: 5 remove: 4"),
          Wire("change_id: 8 limits { stabilisation_ms: 10000 "
               "promotion_distance_ms: 10000 contact_ms: 250 dead_ms: 3000 "
               "max_lag_records: 256 max_lag_bytes: 1048576 max_fsync_ms: 200 "
               "max_learners: 4 max_snapshot_transfers: 1 min_voters: 1 }")};
}

void TestInput(absl::string_view input) {
  static const auto* const facts =
      new consensus::AdmissionFacts(consensus::Healthy(Present()));
  coord::v1::ChangeMembershipRequest request;
  if (!request.ParseFromString(std::string(input))) return;
  const absl::StatusOr<consensus::MembershipChange> change =
      rpc::ReadChange(request, facts->configuration->version());
  if (!change.ok()) {
    QUORATE_CHECK(absl::IsInvalidArgument(change.status()));
    return;
  }
  QUORATE_CHECK(change->change_id != 0 && change->expected_version != 0);
  QUORATE_CHECK(!change->automatic);
  CheckDecision(*change, *facts);
}

const Target kTarget("membership_change", Seeds, TestInput);

}  // namespace
}  // namespace quorate::fuzz
