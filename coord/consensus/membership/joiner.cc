#include "coord/consensus/membership/joiner.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "coord/base/unsafe_ensemble.h"
#include "coord/consensus/guard.h"
#include "coord/consensus/membership/ensemble_choice.h"
#include "coord/consensus/membership/lost_disk.h"

namespace quorate::consensus {

void Joiner::Tick() {
  if (core_.now_ms() < joining_.ask_at_ms) return;
  joining_.ask_at_ms = core_.now_ms() + 3 * core_.options().heartbeat_ms;
  if (HasOwnList()) AskWhichEnsemble();
  const std::string address = joining_.redirect.empty()
                                  ? NextAddress()
                                  : std::exchange(joining_.redirect, "");
  if (!address.empty())
    actions_.SendTo(MemberId(), address, JoinRequest{core_.profile()});
}

bool Joiner::HasOwnList() const {
  return IsInOwnList(core_.options(), core_.hard_state()) &&
         On(Guard::kOwnEnsembleOnly);
}

// Any leader would act on a JoinRequest. A founder's question changes nothing.
void Joiner::AskWhichEnsemble() {
  for (const std::string& address : core_.KnownAddresses()) {
    actions_.SendTo(
        MemberId(), address,
        FoundingConfirm{.manifest_hash = core_.hard_state().manifest_hash,
                        .profile = core_.profile()});
  }
}

std::string Joiner::NextAddress() {
  if (!HasOwnList()) return actions_.NextAddress();
  const std::vector<std::string> addresses =
      core_.choice().ChosenAddresses(core_.options(), core_.now_ms());
  if (addresses.empty()) return "";
  return addresses[actions_.DrawRandom() % addresses.size()];
}

// After the loss of a disk, the flags may name no member that is still there.
// But the ensemble keeps calling the member that this machine used to be.
void Joiner::OnCall(const Envelope& envelope) {
  const Options& options = core_.options();
  const MemberId self = core_.hard_state().member;
  if (envelope.to.IsNone() || HasOwnList()) return;
  // The flags come first: the caller may be an ensemble that this machine has
  // left. It is asked only if no seed has admitted or refused this member.
  constexpr int64_t kSeedElections = 8;
  if (envelope.to == self &&
      (core_.now_ms() < kSeedElections * options.election_ms ||
       joining_.last_refusal.rule != Rule::kNone)) {
    return;
  }
  if (IsForSameMachine(envelope, core_.hard_state()) ||
      options.seeds == std::vector{options.address}) {
    joining_.redirect = envelope.from_address;
  }
}

void Joiner::OnReply(const Envelope& envelope, const JoinReply& reply) {
  if (reply.incarnation != core_.hard_state().incarnation ||
      envelope.ensemble.IsNone() || !core_.MayJoin(envelope.ensemble)) {
    return;
  }
  if (reply.admitted && envelope.ensemble != kUnsafeEnsemble) {
    actions_.EnterEnsemble(envelope.ensemble);
    actions_.Emit(
        {EventKind::kAdmitted, envelope.from.id, Rule::kNone, 0, Zxid()});
    return;
  }
  if (NeedsNewId(reply.refusal)) return actions_.Stop(reply.refusal);
  if (reply.refusal.rule != Rule::kNone) {
    actions_.Emit({EventKind::kRefusedByPeer, envelope.from.id,
                   reply.refusal.rule, 0, Zxid(), reply.refusal.reason,
                   IsFinal(reply.refusal)});
  }
  joining_.redirect = reply.leader_address;
  // A follower's redirect must not hide the leader's reason from the operator.
  if (reply.leader_address.empty()) joining_.last_refusal = reply.refusal;
  // Only once without a pause, because two members may name each other.
  if (!reply.leader_address.empty() &&
      !std::exchange(joining_.was_redirected, true)) {
    joining_.ask_at_ms = core_.now_ms();
    Tick();
    return;
  }
  const int64_t soonest = core_.options().heartbeat_ms;
  const int64_t latest = 10 * core_.options().heartbeat_ms;
  joining_.ask_at_ms =
      core_.now_ms() +
      std::clamp(reply.refusal.retry_after_ms.value_or(soonest), soonest,
                 latest);
}

}  // namespace quorate::consensus
