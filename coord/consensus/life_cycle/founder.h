// Founder: founds an ensemble once every listed founder has confirmed the same
// manifest (rule 3), and answers founders that come after that.
//
// An empty disk is no evidence that no ensemble exists. So a founder confirms
// only after it has asked every address that it knows, and has listened for
// Options::listen_ms, without hearing of one.

#ifndef QUORATE_COORD_CONSENSUS_LIFE_CYCLE_FOUNDER_H_
#define QUORATE_COORD_CONSENSUS_LIFE_CYCLE_FOUNDER_H_

#include <optional>
#include <string>

#include "absl/functional/function_ref.h"
#include "coord/base/ids.h"
#include "coord/consensus/life_cycle/bootstrap.h"
#include "coord/consensus/membership/rule.h"
#include "coord/consensus/state/core_state.h"
#include "coord/consensus/state/message.h"
#include "coord/consensus/state/options.h"
#include "coord/consensus/state/roles.h"

namespace quorate::consensus {

// Tells an operator how to turn an empty founder into a newcomer.
std::string HowToJoin(const std::string& members);

// Made for one input. What it remembers is in the role Founding.
class Founder {
 public:
  // If the member is not a founder but has a way to join, returns options
  // with which it joins. All members can thus have the same flags.
  static Options FoundOrJoin(const HardState& state, Options options);
  // Whether the member's ensemble was founded from the manifest of its options.
  static bool HasFoundedFromManifest(const CoreState& state);
  // Returns Manifest::FoundersHash() of the founding; 0 if it is not known.
  static uint64_t FoundersHash(const CoreState& state);
  static bool MintedInVain(const CoreState& state);
  static std::string WaitsFor(const CoreState& state, const Founding& founding);
  // Takes the role Founding, or stops if the manifest does not allow that.
  static void Begin(CoreState& state);

  explicit Founder(CoreState& state)
      : state_(state), founding_(state.As<Founding>()) {}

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
  // Returns why this member cannot found with the manifest of its options.
  static std::optional<Refusal> CheckManifest(const CoreState& state);
  void TakeConfirm(const Envelope& envelope, const FoundingConfirm& confirm);
  void AskOthers(const Founding& founding);
  void ReportMissing(Founding& founding);
  void FoundIfUnanimous(Founding& founding);
  void AnswerLateFounder(const Envelope& envelope,
                         const FoundingConfirm& confirm,
                         absl::FunctionRef<void(Rule, std::string)> veto);

  CoreState& state_;
  Founding* const founding_;  // null if the member has another role
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_LIFE_CYCLE_FOUNDER_H_
