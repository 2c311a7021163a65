#include "tools/drill/rules_operator.h"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/string_view.h"
#include "absl/strings/strip.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "coord/base/status_macros.h"
#include "coord/client/admin.h"
#include "coord/client/error_detail.h"
#include "coord/consensus/membership/rule.h"
#include "coord/runtime/random_bits.h"
#include "proto/coord/v1/admin.pb.h"
#include "proto/coord/v1/error.pb.h"
#include "tools/drill/patience.h"
#include "tools/drill/record.h"
#include "tools/drill/stage.h"
#include "tools/drill/timeline.h"
#include "tools/provision/contact.h"
#include "tools/provision/declaration.h"
#include "tools/provision/provisioner.h"

namespace quorate::tools {
namespace {

using coord::v1::ChangeMembershipRequest;
using coord::v1::ChangeMembershipResponse;

constexpr int64_t kStabilisationMs = 1'000;
constexpr int64_t kCallTimeoutMs = 10'000;

Refusal ToRefusal(const coord::v1::ErrorDetail& detail) {
  const client::ErrorInfo info = client::ErrorInfoOfDetail(detail);
  // What the message says of rule and numbers has fields of its own.
  absl::string_view message = detail.message();
  absl::ConsumePrefix(&message, absl::StrCat("rule ", detail.rule(), " (",
                                             detail.rule_name(), "): "));
  if (detail.numbers_size() > 0) {
    message = message.substr(0, message.find(" ["));
  }
  return {.rule = info.rule,
          .rule_name = info.rule_name,
          .message = std::string(message),
          .numbers = info.numbers,
          .retry_after_ms = info.retry_after_ms};
}

Refusal ToRefusal(const consensus::Refusal& refused) {
  return {.rule = static_cast<uint32_t>(refused.rule),
          .rule_name = std::string(RuleName(refused.rule)),
          .message = refused.reason,
          .numbers = refused.numbers,
          .retry_after_ms = refused.retry_after_ms};
}

// What the provisioner does, in the timeline: each reason to wait once.
class GrowthTimeline final : public ProvisionListener {
 public:
  GrowthTimeline(Timeline& timeline, std::vector<Ask>& asks)
      : timeline_(timeline), asks_(asks) {}

  // Soon followed by either of the others.
  void OnChange(const std::string&, std::optional<int64_t>) override {}

  void OnDone(const std::string& what, const JointStep& /*joint*/,
              const coord::v1::MembersResponse& members) override {
    asks_.push_back({.what = what, .at_ms = timeline_.NowMs()});
    timeline_.Say(absl::StrCat("done: ", what, "; ", members.configuration()));
  }

  void OnWait(const Standstill& standstill) override {
    if (standstill.why == told_) return;
    told_ = standstill.why;
    std::string text = standstill.why;
    if (standstill.refusal.rule != consensus::Rule::kNone) {
      const Refusal refusal = ToRefusal(standstill.refusal);
      text = absl::StrCat(standstill.what, ": ", Describe(refusal));
      asks_.push_back({.what = standstill.what,
                       .refusal = refusal,
                       .at_ms = timeline_.NowMs()});
    }
    if (standstill.left_ms) {
      absl::StrAppendFormat(&text, "; about %.1f s left",
                            static_cast<double>(*standstill.left_ms) / 1000);
    }
    timeline_.Say(text);
  }

 private:
  Timeline& timeline_;
  std::vector<Ask>& asks_;
  std::string told_;
};

class RulesOperator final : public Operator {
 public:
  RulesOperator(std::vector<std::string> addresses, const Patience& patience,
                Timeline& timeline)
      : addresses_(std::move(addresses)),
        patience_(patience),
        timeline_(timeline) {}

  absl::StatusOr<std::vector<Member>> Members() override;
  absl::StatusOr<std::vector<JointConfiguration>> Joints() override;
  absl::StatusOr<std::optional<Refusal>> Promote(
      const std::vector<uint64_t>& ids, bool dry_run) override;
  absl::Status GrowToSeven(absl::Time deadline,
                           std::vector<Ask>& asks) override;

 private:
  // Made anew for each call, so that none waits for a member that was down.
  absl::StatusOr<std::unique_ptr<client::AdminClient>> Client() const {
    return client::AdminClient::Create(
        {.endpoints = addresses_, .timeout_ms = kCallTimeoutMs});
  }
  absl::StatusOr<coord::v1::MembersResponse> AskLeader();

  const std::vector<std::string> addresses_;
  const Patience& patience_;
  Timeline& timeline_;
};

absl::StatusOr<coord::v1::MembersResponse> RulesOperator::AskLeader() {
  absl::StatusOr<std::unique_ptr<client::AdminClient>> client = Client();
  if (!client.ok()) return client.status();
  absl::StatusOr<coord::v1::MembersResponse> members =
      (*client)->MembersWithHistory();
  if (members.ok() && !members->from_leader()) {
    return absl::UnavailableError("no leader answers");
  }
  return members;
}

absl::StatusOr<std::vector<Operator::Member>> RulesOperator::Members() {
  const absl::StatusOr<coord::v1::MembersResponse> all = AskLeader();
  if (!all.ok()) return all.status();
  std::vector<Member> members;
  for (const coord::v1::MemberInfo& info : all->members()) {
    members.push_back({.id = info.id(),
                       .voter = info.voter(),
                       .proven = info.has_proven_for_ms() &&
                                 info.proven_for_ms() >= kStabilisationMs});
  }
  return members;
}

absl::StatusOr<std::vector<JointConfiguration>> RulesOperator::Joints() {
  ASSIGN_OR_RETURN(const coord::v1::MembersResponse all, AskLeader());
  std::vector<JointConfiguration> joints;
  for (const coord::v1::PastConfiguration& past : all.history()) {
    const auto& old_voters = past.outgoing_voters();
    if (old_voters.empty() || !past.committed()) continue;
    joints.push_back(
        {.version = past.version(),
         .old_voters = {old_voters.begin(), old_voters.end()},
         .new_voters = {past.voters().begin(), past.voters().end()}});
  }
  return joints;
}

absl::StatusOr<std::optional<Refusal>> RulesOperator::Promote(
    const std::vector<uint64_t>& ids, bool dry_run) {
  const absl::StatusOr<std::unique_ptr<client::AdminClient>> client = Client();
  if (!client.ok()) return client.status();
  ChangeMembershipRequest request;
  request.set_change_id(server::RandomBits());
  request.set_dry_run(dry_run);
  for (const uint64_t id : ids) request.add_promote(id);
  const absl::StatusOr<ChangeMembershipResponse> response =
      (*client)->ChangeMembership(request);
  if (!response.ok()) return response.status();
  if (response->outcome() == ChangeMembershipResponse::OUTCOME_REFUSED ||
      response->outcome() == ChangeMembershipResponse::OUTCOME_INVALID) {
    return ToRefusal(response->refusal());
  }
  return std::nullopt;
}

absl::Status RulesOperator::GrowToSeven(absl::Time deadline,
                                        std::vector<Ask>& asks) {
  Declaration declaration;
  ASSIGN_OR_RETURN(const auto client, Client());
  for (uint64_t id = 1; id <= kAllMembers; ++id) {
    const std::string& address = addresses_[id - 1];
    // A member that was wiped has taken a new id.
    const auto status = client->Status(address);
    declaration.members.push_back(
        {.id = status.ok() ? status->member_id() : id, .address = address});
  }
  EnsembleContact ensemble(
      {.endpoints = addresses_, .timeout_ms = kCallTimeoutMs});
  ProvisionOptions options;
  options.wait = deadline - absl::Now();
  options.patience = options.wait;  // the machine may have much else to do
  options.pause = [this](absl::Duration time) { return patience_.Wait(time); };
  GrowthTimeline listener(timeline_, asks);
  return Provision(ensemble, declaration, options, listener).status();
}

}  // namespace

std::vector<std::string> DrillLimits() {
  return {absl::StrCat("stabilisation_ms=", kStabilisationMs),
          absl::StrCat("promotion_distance_ms=", kStabilisationMs),
          "contact_ms=2000", "dead_ms=10000", "max_fsync_ms=10000"};
}

std::unique_ptr<Operator> MakeRulesOperator(std::vector<std::string> addresses,
                                            const Patience& patience,
                                            Timeline& timeline) {
  return std::make_unique<RulesOperator>(std::move(addresses), patience,
                                         timeline);
}

}  // namespace quorate::tools
