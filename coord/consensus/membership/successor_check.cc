#include "coord/consensus/membership/successor_check.h"

#include <string>

#include "coord/consensus/conflict_handler.h"
#include "coord/consensus/guard.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/consensus/message.h"
#include "coord/consensus/options.h"

namespace quorate::consensus {
namespace {

bool IsOnlyVoterOfSuccessor(const Core& core) {
  const Configuration& configuration = core.configuration();
  return !configuration.parent().IsNone() && !configuration.IsJoint() &&
         configuration.voters().size() == 1 &&
         configuration.IsVoter(core.key());
}

}  // namespace

bool IsUnservedSuccessor(const Core& core) {
  if (!IsOnlyVoterOfSuccessor(core)) return false;
  const auto& entries = core.configurations().entries();
  if (entries.back().zxid != core.log().last()) return false;
  // Both begin with a snapshot that knows no epoch. A rescue by release 0.4.0
  // has instead appended a record to its parent's log.
  return core.epochs().starts().empty() ||
         (entries.size() >= 2 &&
          entries[entries.size() - 2].configuration->ensemble() ==
              core.configuration().parent());
}

void SuccessorCheck::Start() {
  if (IsUnservedSuccessor(core_)) conflicts_.age.Begin(core_.now_ms());
}

bool SuccessorCheck::AllowsCampaign() const {
  return core_.now_ms() >= core_.options().listen_ms ||
         !IsUnservedSuccessor(core_) || !On(Guard::kSuccessorAsks);
}

void SuccessorCheck::Tick() {
  if (core_.configuration().parent().IsNone()) return;
  const bool is_unserved = IsUnservedSuccessor(core_);
  // Only a restore has version 1. An operator has confirmed a rescue, or has
  // changed a restored ensemble, so neither yields once it has served.
  if (!is_unserved && core_.configuration().version() != 1)
    conflicts_.age.ForgetBeginning();
  if (core_.now_ms() < conflicts_.ask_flags_at_ms ||
      !(is_unserved || core_.IsLeader()) || !On(Guard::kSuccessorAsks)) {
    return;
  }
  const Options& options = core_.options();
  conflicts_.ask_flags_at_ms =
      core_.now_ms() +
      (is_unserved ? 2 * options.heartbeat_ms : 4 * options.election_ms);
  for (const std::string& address : core_.KnownAddresses()) {
    if (core_.configuration().FindAddress(address) != nullptr ||
        conflicts_.unrelated_addresses.contains(address)) {
      continue;
    }
    actions_.SendTo(MemberId(), address,
                    JoinRequest{core_.profile(), StandingOf(core_)});
  }
}

}  // namespace quorate::consensus
