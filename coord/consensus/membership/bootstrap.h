// What founding (founder.h) and joining (joiner.h) share.

#ifndef QUORATE_COORD_CONSENSUS_MEMBERSHIP_BOOTSTRAP_H_
#define QUORATE_COORD_CONSENSUS_MEMBERSHIP_BOOTSTRAP_H_

#include <cstdint>
#include <string>

#include "coord/base/ids.h"
#include "coord/consensus/log/record.h"
#include "coord/consensus/membership/configuration.h"
#include "coord/consensus/membership/rule.h"
#include "coord/consensus/message.h"
#include "coord/consensus/output.h"

namespace quorate::consensus {

// Everything that they may have the core do; core.h describes each function.
class BootstrapActions {
 public:
  virtual void SendTo(MemberId id, const std::string& address,
                      Message message) = 0;
  virtual void SendDurably(MemberId id, const std::string& address,
                           Message message) = 0;
  virtual void Emit(Event event) = 0;
  virtual void Count(Rule rule, MemberId peer, const std::string& reason) = 0;
  virtual std::string NextAddress() = 0;
  virtual Refusal WasRemovedRefusal(MemberId id) const = 0;
  virtual Refusal OtherIncarnation(const Member& known) const = 0;
  virtual void AppendToLog(Record record) = 0;
  // These two end the role, and destroy its state.
  virtual void EnterEnsemble(EnsembleId ensemble) = 0;
  virtual void Stop(Refusal why) = 0;

 protected:
  ~BootstrapActions() = default;
};

// 1 if this data directory can never belong under its id, as that is another
// directory's, or was removed: the number of the event that tells of it. A
// wiped disk is told so. (Rule 5 also guards addresses, which may become free;
// what admission says of those comes with numbers.)
inline uint64_t IsFinal(const Refusal& refusal) {
  if (refusal.retry_after_ms.has_value()) return 0;
  if (refusal.rule == Rule::kIncarnation) return 1;
  return refusal.rule == Rule::kNoResurrection && refusal.numbers.empty() ? 1
                                                                          : 0;
}

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_MEMBERSHIP_BOOTSTRAP_H_
