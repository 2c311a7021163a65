#include "coord/consensus/membership/can_stop.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "coord/base/check.h"
#include "coord/base/ids.h"
#include "coord/consensus/membership/admission.h"
#include "coord/consensus/membership/admission_rules.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/consensus/membership/limits.h"
#include "coord/consensus/membership/quorum.h"
#include "coord/consensus/membership/rule.h"

namespace quorate::consensus {
namespace {

bool KeepsUp(const MemberFacts& member, const Limits& limits) {
  return !member.awaits_records &&
         member.OverdueRecords() <= limits.max_lag_records &&
         member.OverdueBytes() <= limits.max_lag_bytes;
}

Refusal Unsettled(const AdmissionFacts& facts) {
  return {Rule::kSettledLeader,
          "the leader has not committed anything of its own epoch yet; ask "
          "again when it has",
          {{"leading_for_ms", facts.now_ms - facts.leader_since_ms}},
          facts.configuration->limits().contact_ms};
}

Refusal ChangeUnderWay(const AdmissionFacts& facts) {
  const Configuration& present = *facts.configuration;
  return {
      Rule::kOneAtATime,
      absl::StrCat("the change to configuration version ", present.version(),
                   " is in progress; ask again when it is finished"),
      {{"version", static_cast<int64_t>(present.version())},
       {"committed", facts.configuration_committed ? 1 : 0},
       {"joint", present.IsJoint() ? 1 : 0}},
      present.limits().contact_ms};
}

// Those that would be left of the present voters, and how they are.
struct Others {
  int64_t in_contact = 0;
  int64_t keep_up = 0;  // and in contact
};

Refusal NoQuorum(MemberId id, const AdmissionFacts& facts,
                 const Others& others) {
  const Configuration& present = *facts.configuration;
  const Limits& limits = present.limits();
  const auto voters = static_cast<int64_t>(present.voters().size());
  const auto needed = static_cast<int64_t>(MajorityOf(present.voters().size()));
  Refusal refusal;
  refusal.rule = Rule::kLiveQuorum;
  refusal.numbers = {
      {"member", static_cast<int64_t>(id.value)},
      {"others_fit", others.keep_up},
      {"others_in_contact", others.in_contact},
      {"needed", needed},
      {"voters", voters},
      {"max_contact_age_ms", limits.contact_ms},
      {"max_lag_records", static_cast<int64_t>(limits.max_lag_records)},
      {"max_lag_bytes", static_cast<int64_t>(limits.max_lag_bytes)},
  };
  const std::string effect =
      absl::StrCat(", so writes would stop without member ", ToString(id));
  if (voters - 1 < needed) {
    refusal.reason =
        absl::StrCat("an ensemble of ", voters, " has no voter to spare",
                     effect, "; add voters first");
    return refusal;
  }
  const bool only_lags = others.in_contact >= needed;
  std::vector<uint64_t> unfit;
  for (MemberId other : present.voters()) {
    const MemberFacts& member = FactsOf(facts, other);
    const bool is_up = IsUp(member, limits, facts.now_ms);
    if (other != id &&
        (only_lags ? is_up && !KeepsUp(member, limits) : !is_up)) {
      unfit.push_back(other.value);
    }
  }
  const bool is_one = unfit.size() == 1;
  const std::string names =
      absl::StrCat(is_one ? "voter " : "voters ", absl::StrJoin(unfit, ", "),
                   is_one ? " is" : " are");
  if (only_lags) {
    refusal.reason = absl::StrCat(names, " catching up", effect);
    refusal.retry_after_ms = limits.contact_ms;
  } else {
    const std::string impaired = DescribeImpairedVoters(facts);
    refusal.reason =
        absl::StrCat(names, " down", effect, impaired, "; first ",
                     impaired.empty() ? "restart" : "repair", " the ",
                     is_one ? "voter that is down" : "voters that are down");
  }
  return refusal;
}

}  // namespace

Fitness FitnessOf(const MemberFacts& member, const AdmissionFacts& facts) {
  const Limits& limits = facts.configuration->limits();
  if (!IsInContact(member, limits, facts.now_ms)) return Fitness::kSilent;
  if (member.disk_hung) return Fitness::kDiskHung;
  if (member.link_stuck) return Fitness::kLinkStuck;
  return KeepsUp(member, limits) ? Fitness::kFit : Fitness::kLagging;
}

std::optional<Refusal> CheckCanStop(MemberId id, const AdmissionFacts& facts) {
  const Configuration& present = *facts.configuration;
  const Member* member = present.Find(id);
  QUORATE_CHECK(member != nullptr);
  if (member->IsLearner()) return std::nullopt;
  if (!facts.own_epoch_committed) return Unsettled(facts);
  if (present.IsJoint() || !facts.configuration_committed) {
    return ChangeUnderWay(facts);
  }
  const Limits& limits = present.limits();
  const auto in_contact = [&](MemberId other) {
    return other != id && IsUp(FactsOf(facts, other), limits, facts.now_ms);
  };
  const auto fit = [&](MemberId other) {
    return other != id &&
           FitnessOf(FactsOf(facts, other), facts) == Fitness::kFit;
  };
  if (present.HasQuorum(fit)) return std::nullopt;
  const std::vector<MemberId>& voters = present.voters();
  Others others;
  others.in_contact = std::count_if(voters.begin(), voters.end(), in_contact);
  others.keep_up = std::count_if(voters.begin(), voters.end(), fit);
  return NoQuorum(id, facts, others);
}

std::optional<Refusal> CheckOthersCanElect(
    const AdmissionFacts& facts,
    const std::set<std::pair<MemberId, MemberId>>& cut_links) {
  const auto remains = [&](MemberId id) {
    return id != facts.leader &&
           FitnessOf(FactsOf(facts, id), facts) == Fitness::kFit;
  };
  for (const MemberId candidate : facts.configuration->voters()) {
    const auto is_reached = [&](MemberId id) {
      return remains(id) && !cut_links.contains({std::min(id, candidate),
                                                 std::max(id, candidate)});
    };
    if (remains(candidate) && facts.configuration->HasQuorum(is_reached))
      return std::nullopt;
  }
  return Refusal{
      Rule::kLiveQuorum,
      "the other voters cannot connect to each other, so they could elect no "
      "leader; `quorate health` names the links. Check the firewalls, names "
      "and certificates between them",
      {},
      facts.configuration->limits().contact_ms};
}

std::optional<Refusal> CheckOthersAreConnected(
    const AdmissionFacts& facts,
    const std::set<std::pair<MemberId, MemberId>>& unconfirmed_links) {
  std::optional<Refusal> refusal =
      CheckOthersCanElect(facts, unconfirmed_links);
  if (refusal.has_value()) {
    refusal->reason =
        "the other voters have not connected to each other yet, so they might "
        "elect no leader. That takes a few seconds after a restart; if it "
        "lasts, check the firewalls, names and certificates between them";
  }
  return refusal;
}

}  // namespace quorate::consensus
