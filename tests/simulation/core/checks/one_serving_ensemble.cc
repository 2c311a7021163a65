#include "tests/simulation/core/checks/one_serving_ensemble.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <variant>

#include "absl/strings/str_cat.h"
#include "coord/consensus/state/options.h"
#include "coord/consensus/state/roles.h"

namespace quorate::simulation {
namespace {

using consensus::CoreState;
using consensus::Envelope;

// Longer than an order lasts at a founder that is paused meanwhile.
constexpr int64_t kOldOrderUs = 20'000'000;

bool IsFounderAddress(const CoreState& core, const std::string& address) {
  return std::ranges::count(core.options().manifest->founders, address,
                            &consensus::Manifest::Founder::address) > 0;
}

}  // namespace

void OneServingEnsemble::OnStart(const MemberView& member,
                                 const consensus::DurableState& /*recovered*/) {
  processes_[member.index] = {member.now_us, {}, {}, false};
}

void OneServingEnsemble::OnOrder(const MemberView& member) {
  ordered_us_ = member.now_us;
}

void OneServingEnsemble::OnMessage(const MemberView& member,
                                   const Envelope& envelope) {
  const CoreState& core = *member.core;
  Process& process = processes_[member.index];
  process.was_stopped = core.IsStopped();
  // UnanimousFounding covers an ensemble at another founder's address.
  if (std::holds_alternative<consensus::Founding>(core.role()) &&
      !envelope.ensemble.IsNone() &&
      !IsFounderAddress(core, envelope.from_address)) {
    process.heard = envelope.ensemble;
  }
}

void OneServingEnsemble::OnMessageDone(const MemberView& member,
                                       const Envelope& envelope) {
  const CoreState& core = *member.core;
  const EnsembleId own = core.hard_state().ensemble;
  if (own.IsNone() || envelope.ensemble.IsNone() || envelope.ensemble == own ||
      processes_[member.index].was_stopped) {
    return;
  }
  if (!core.IsStopped()) return;
  const char* why = nullptr;
  if (!AreRelated(own, envelope.ensemble)) {
    why = "is unrelated";
  } else if (!ensembles_[envelope.ensemble].had_quorum) {
    why = "never had a quorum";
  } else {
    return;
  }
  Report(absl::StrCat(ToString(core.key()), " of ensemble ", ToString(own),
                      " is stopped by ensemble ", ToString(envelope.ensemble),
                      ", which ", why));
}

void OneServingEnsemble::OnOutput(const MemberView& member,
                                  const consensus::Output& output) {
  Process& process = processes_[member.index];
  for (const Envelope& envelope : output.messages) {
    if (std::holds_alternative<consensus::FoundingConfirm>(envelope.message)) {
      process.asked.insert(envelope.to_address);
    }
  }
  const EnsembleId own = member.core->hard_state().ensemble;
  if (own.IsNone()) return;
  Origin& origin = ensembles_[own];
  const CoreState& core = *member.core;
  origin.had_quorum |= core.IsLeader() && core.commit().epoch() == core.epoch();
  if (core.configuration().ensemble() == own)
    origin.parent = core.configuration().parent();
  if (own != core.options().fresh_ensemble_id || !origin.founders.empty())
    return;
  origin.founders = core.options().manifest->founders;
  const std::string why = WhyNotFound(member);
  if (why.empty()) return;
  Report(absl::StrCat(ToString(member.core->key()), " founds ensemble ",
                      ToString(own), " ", why));
}

std::string OneServingEnsemble::WhyNotFound(const MemberView& member) const {
  const consensus::Options& options = member.core->options();
  const Process& process = processes_.at(member.index);
  if (!process.heard.IsNone()) {
    return absl::StrCat("after it has heard of ", ToString(process.heard));
  }
  if (member.core->now_ms() < options.listen_ms) return "without listening";
  // Another founder may pass on an order from before this process started.
  if (options.await_order &&
      (ordered_us_ < 0 || ordered_us_ < process.started_us - kOldOrderUs)) {
    return "without an order";
  }
  for (const std::string& seed : options.seeds) {
    if (!process.asked.contains(seed) &&
        !IsFounderAddress(*member.core, seed)) {
      return absl::StrCat("without asking ", seed);
    }
  }
  return "";
}

bool OneServingEnsemble::AreRelated(EnsembleId loser, EnsembleId winner) {
  for (EnsembleId id = winner; !id.IsNone(); id = ensembles_[id].parent) {
    if (id == loser) return true;
  }
  return !ensembles_[loser].founders.empty() &&
         ensembles_[loser].founders == ensembles_[winner].founders;
}

}  // namespace quorate::simulation
