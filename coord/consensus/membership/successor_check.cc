#include "coord/consensus/membership/successor_check.h"

#include <string>

#include "coord/consensus/conflict_handler.h"
#include "coord/consensus/core.h"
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

bool SuccessorCheck::AllowsCampaign(const Core& core) {
  return core.now_ms() >= core.options().listen_ms ||
         !IsUnservedSuccessor(core) || !On(Guard::kSuccessorAsks);
}

void SuccessorCheck::Tick(const Core& core, CoreActions& actions) {
  if (core.configuration().parent().IsNone()) return;
  const bool is_unserved = IsUnservedSuccessor(core);
  if (core.now_ms() < ask_at_ms_ || !(is_unserved || core.IsLeader()) ||
      !On(Guard::kSuccessorAsks)) {
    return;
  }
  const Options& options = core.options();
  ask_at_ms_ = core.now_ms() + (is_unserved ? 2 * options.heartbeat_ms
                                            : 4 * options.election_ms);
  for (const std::string& address : core.KnownAddresses()) {
    if (core.configuration().FindAddress(address) != nullptr ||
        core.conflicts().IsUnrelated(address)) {
      continue;
    }
    actions.SendTo(MemberId(), address,
                   JoinRequest{core.profile(), StandingOf(core)});
  }
}

}  // namespace quorate::consensus
