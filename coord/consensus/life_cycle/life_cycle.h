// LifeCycle: how a member founds or joins an ensemble, and when it leaves one
// (PROTOCOL.md, 4.1, 4.9 and 4.10). It passes the inputs to the other classes
// of this folder. A reader of election and replication can skip all of them.

#ifndef QUORATE_COORD_CONSENSUS_LIFE_CYCLE_LIFE_CYCLE_H_
#define QUORATE_COORD_CONSENSUS_LIFE_CYCLE_LIFE_CYCLE_H_

#include <cstdint>
#include <optional>

#include "coord/base/ids.h"
#include "coord/base/zxid.h"
#include "coord/consensus/membership/rule.h"
#include "coord/consensus/state/core_state.h"
#include "coord/consensus/state/message.h"

namespace quorate::consensus {

// Made for one input. Most of its functions may change the member's role.
class LifeCycle {
 public:
  explicit LifeCycle(CoreState& state) : state_(state) {}

  // Sees every message first. Returns false if it has refused the message, or
  // dealt with it. Otherwise the protocol may trust the sender.
  bool Admits(const Envelope& envelope);
  // Takes a message between founders, a JoinReply or a refusal.
  void Handle(const Envelope& envelope);
  // Returns false if the answer is up to a leader (leader/join_handler.h).
  bool AnswerJoinRequest(const Envelope& envelope);
  void Tick(int64_t elapsed_ms);

  // A clone must not campaign, and a rescued member listens first.
  bool AllowsCampaign() const;
  // A member without a vote that hears no leader may have been removed while it
  // was away. It finds that out only by asking.
  void AskWhetherMember();

  // See the functions of Core with these names.
  std::optional<Refusal> OrderFounding(bool skip_listening);
  std::optional<Refusal> Retire(EnsembleId ensemble);

 private:
  void OnRefused(const Envelope& envelope, const Refused& refused);
  bool Holds(Zxid acknowledged) const;

  CoreState& state_;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_LIFE_CYCLE_LIFE_CYCLE_H_
