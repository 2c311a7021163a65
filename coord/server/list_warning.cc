#include "coord/server/list_warning.h"

#include <algorithm>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "coord/base/ids.h"
#include "coord/consensus/membership/limits.h"

namespace quorate::server {

std::string DescribeListDifference(const consensus::Manifest& manifest,
                                   const consensus::Configuration& members) {
  using Founder = consensus::Manifest::Founder;
  std::vector<std::string> steps;
  for (const Founder& listed : manifest.founders) {
    const consensus::Member* member = members.FindAddress(listed.address);
    if (member != nullptr && !member->IsLearner()) continue;
    const auto moved = std::ranges::find(members.members(), listed.id,
                                         &consensus::Member::FirstId);
    if (member == nullptr && moved != members.members().end()) {
      steps.push_back(
          absl::StrCat("member ", ToString(moved->id), " is listed at ",
                       listed.address, " but known at ", moved->address,
                       ": if it has moved, run `quorate member update ",
                       ToString(moved->id), " ", listed.address, "`"));
      continue;
    }
    steps.push_back(absl::StrCat(
        listed.address, " is listed but does not vote: ",
        member == nullptr ? "once it has joined, " : "",
        "run `quorate member promote ",
        ToString(member == nullptr ? listed.id : member->id), "`"));
  }
  for (const consensus::Member& member : members.members()) {
    const bool is_listed =
        std::ranges::any_of(manifest.founders, [&](const Founder& listed) {
          return listed.address == member.address ||
                 listed.id == member.FirstId();
        });
    if (member.IsLearner() || is_listed) continue;
    steps.push_back(absl::StrCat(
        member.address,
        " votes but is not listed: if it should not, run `quorate member "
        "remove ",
        ToString(member.id), "`"));
  }
  // These two follow from other flags, and min_voters from the founders.
  consensus::Limits given = manifest.limits;
  given.require_tls = members.limits().require_tls;
  given.max_znode_bytes = members.limits().max_znode_bytes;
  given.min_voters = members.limits().min_voters;
  if (given != members.limits()) {
    steps.emplace_back("the limits differ: see `quorate member limits`");
  }
  return absl::StrJoin(steps, "; ");
}

FlagAddresses::FlagAddresses(const consensus::Options& flags)
    : flags_(flags), others_(flags.seeds.begin(), flags.seeds.end()) {
  if (flags.manifest) {
    for (const consensus::Manifest::Founder& founder : flags.manifest->founders)
      others_.insert(founder.address);
  }
  others_.erase(flags.address);
  never_seen_ = others_;
}

bool FlagAddresses::IsFoundedFromList(
    const consensus::Configuration& configuration) const {
  return flags_.manifest &&
         flags_.manifest->FoundersHash() == configuration.founders_hash();
}

void FlagAddresses::Remember(const consensus::Configuration& configuration) {
  for (const consensus::Member& member : configuration.members())
    never_seen_.erase(member.address);
  if (!IsFoundedFromList(configuration)) return;
  for (const consensus::Manifest::Founder& founder : flags_.manifest->founders)
    never_seen_.erase(founder.address);
}

bool FlagAddresses::AreOutdated(const consensus::Configuration& current) const {
  // An emptied founder recognises its ensemble when that calls it.
  if (IsFoundedFromList(current) &&
      std::ranges::count(flags_.manifest->founders, flags_.address,
                         &consensus::Manifest::Founder::address) != 0) {
    return false;
  }
  return !others_.empty() && never_seen_.empty() &&
         std::ranges::none_of(others_, [&](const std::string& address) {
           return current.FindAddress(address) != nullptr;
         });
}

}  // namespace quorate::server
