// Founder: founds an ensemble once every listed founder has confirmed the same
// manifest (rule 3), and answers founders that come after that.
//
// An empty disk is no evidence that no ensemble exists. So a founder confirms
// only after it has asked every address that it knows, and has listened for
// Options::listen_ms, without hearing of one.

#ifndef QUORATE_COORD_CONSENSUS_MEMBERSHIP_FOUNDER_H_
#define QUORATE_COORD_CONSENSUS_MEMBERSHIP_FOUNDER_H_

#include <optional>
#include <string>

#include "absl/functional/function_ref.h"
#include "coord/base/ids.h"
#include "coord/consensus/actions.h"
#include "coord/consensus/core.h"
#include "coord/consensus/membership/bootstrap.h"
#include "coord/consensus/membership/rule.h"
#include "coord/consensus/message.h"
#include "coord/consensus/options.h"
#include "coord/consensus/roles.h"

namespace quorate::consensus {

// Made for one input. What it remembers is in the role Founding.
class Founder {
 public:
  // If the member is not a founder but has a way to join, changes `options` so
  // that it joins. All members can thus have the same flags.
  static void FoundOrJoin(const HardState& state, Options& options);
  // Returns why this member cannot found with the manifest of its options.
  static std::optional<Refusal> CheckManifest(const Core& core);
  // Whether the member's ensemble was founded from the manifest of its options.
  static bool HasFoundedFromManifest(const Core& core);
  // Returns Manifest::FoundersHash() of the founding; 0 if it is not known.
  static uint64_t FoundersHash(const Core& core);
  static bool MintedInVain(const Core& core);
  static std::string WaitsFor(const Core& core, const Founding& founding);

  // `founding` is null if the member has another role.
  Founder(const Core& core, CoreActions& actions, Founding* founding)
      : core_(core), actions_(actions), founding_(founding) {}

  // These three require that the role is Founding.
  void Tick();
  // See Core::OrderFounding().
  std::optional<Refusal> Order(bool skip_listening);
  // A member of an ensemble has sent any message to this address.
  void OnCall(const Envelope& envelope);

  void OnConfirm(const Envelope& envelope, const FoundingConfirm& confirm);
  void OnFounded(const Envelope& envelope, const Founded& founded);
  void OnVeto(const Envelope& envelope, const FoundingVeto& veto);

 private:
  void AskOthers(const Founding& founding);
  void ReportMissing(Founding& founding);
  void FoundIfUnanimous(Founding& founding);
  void AnswerLateFounder(const Envelope& envelope,
                         const FoundingConfirm& confirm,
                         absl::FunctionRef<void(Rule, std::string)> veto);

  const Core& core_;
  CoreActions& actions_;
  Founding* const founding_;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_MEMBERSHIP_FOUNDER_H_
