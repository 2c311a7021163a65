#include "coord/consensus/membership/lost_disk.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "absl/strings/str_cat.h"
#include "coord/consensus/membership/limits.h"

namespace quorate::consensus {
namespace {

constexpr char kLostMember[] = "lost_member";

size_t PortOffset(absl::string_view address) { return address.rfind(':') + 1; }

}  // namespace

std::string AliasOf(absl::string_view address) {
  return std::string(address).insert(PortOffset(address), "0");
}

std::string WithoutAlias(absl::string_view address) {
  std::string plain(address);
  const size_t port = PortOffset(plain);
  while (port + 1 < plain.size() && plain[port] == '0') plain.erase(port, 1);
  return plain;
}

std::optional<Refusal> RefuseLostDisk(const Configuration& configuration,
                                      const Envelope& envelope) {
  const MemberKey& from = envelope.from;
  for (const Member& member : configuration.members()) {
    if (member.incarnation == from.incarnation ||
        WithoutAlias(member.address) != envelope.from_address ||
        (member.id != from.id && !configuration.WasRemoved(from.id))) {
      continue;
    }
    return Refusal{
        Rule::kIncarnation,
        absl::StrCat("member ", ToString(member.id),
                     " was admitted with data directory ",
                     ToString(member.incarnation), " to ensemble ",
                     ToString(configuration.ensemble()),
                     "; the empty directory at its address needs a new id"),
        {{kLostMember, static_cast<int64_t>(member.id.value)}},
        {}};
  }
  return std::nullopt;
}

bool NeedsNewId(const Refusal& refusal) {
  return refusal.rule == Rule::kIncarnation && !refusal.numbers.empty() &&
         refusal.numbers.front().first == kLostMember;
}

void DisplaceSilentMember(const AdmissionFacts& facts,
                          MembershipChange& change) {
  const Configuration& configuration = *facts.configuration;
  const std::string& address = change.add_learners.front().address;
  const Member* holder = configuration.FindAddress(address);
  // Each other member may have taken one alias already.
  if (holder == nullptr ||
      address.size() + kMaxVoters + kMaxLearners > kMaxAddressBytes) {
    return;
  }
  const auto seen =
      std::ranges::find(facts.members, holder->Key(), &MemberFacts::key);
  const int64_t silent_since_ms =
      std::max(seen->last_heard_ms.value_or(0), facts.leader_since_ms);
  // dead_ms may be minutes, to outlast a reboot. This machine is back already.
  const Limits& limits = configuration.limits();
  if (facts.now_ms - silent_since_ms <
      std::min(limits.dead_ms, limits.stabilisation_ms)) {
    return;
  }
  change.displaced = holder->id;
  if (holder->IsLearner()) change.remove = {holder->id};
}

bool StandsInForVoter(const Configuration& configuration,
                      const Member& learner) {
  return std::ranges::any_of(
      configuration.members(), [&learner](const Member& member) {
        return member.voter && WithoutAlias(member.address) == learner.address;
      });
}

}  // namespace quorate::consensus
