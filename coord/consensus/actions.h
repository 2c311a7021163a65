// CoreActions: all that the handlers of a role may change outside that role.
//
// A handler, such as Founder or Leadership, is made for one input. It reads the
// member through a const Core, and keeps what it remembers in its role.

#ifndef QUORATE_COORD_CONSENSUS_ACTIONS_H_
#define QUORATE_COORD_CONSENSUS_ACTIONS_H_

#include <cstdint>
#include <string>

#include "coord/base/ids.h"
#include "coord/base/zxid.h"
#include "coord/consensus/log/durable_state.h"
#include "coord/consensus/log/record.h"
#include "coord/consensus/membership/rule.h"
#include "coord/consensus/message.h"
#include "coord/consensus/output.h"

namespace quorate::consensus {

class CoreActions {
 public:
  virtual void SendTo(MemberId id, const std::string& address,
                      Message message) = 0;
  // Sends once the newest hard state is durable.
  virtual void SendDurably(MemberId id, const std::string& address,
                           Message message) = 0;
  virtual void Emit(Event event) = 0;
  // These two count a refusal, and emit its event.
  virtual void Count(Rule rule, MemberId peer, const std::string& reason) = 0;
  virtual void CountRefusedChange(Rule rule) = 0;
  virtual void AnswerRead(ReadResult result) = 0;
  virtual void ReadLog(const LogRead& read) = 0;
  // Returns the other members' addresses in turn.
  virtual std::string NextAddress() = 0;
  virtual uint64_t DrawRandom() = 0;

  virtual void AppendToLog(Record record) = 0;
  // Raises the commit point to `zxid`, if that is higher.
  virtual void Commit(Zxid zxid) = 0;
  virtual void StoreChunk(const SnapshotChunk& chunk) = 0;
  // The stored chunks replace the log and the state.
  virtual void InstallSnapshot(const SnapshotMeta& meta) = 0;

  // These end the role, and destroy its state.
  virtual void EnterEnsemble(EnsembleId ensemble) = 0;
  virtual void JoinInsteadOfFounding() = 0;
  virtual void StepDown() = 0;
  // Campaigns for an epoch above `above`.
  virtual void MoveToFreshEpoch(Epoch above) = 0;
  virtual void Stop(Refusal why) = 0;
  // Stops, also at every later start, until an operator lifts that.
  virtual void StopDurably(StopCause cause, const std::string& reason) = 0;

 protected:
  ~CoreActions() = default;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_ACTIONS_H_
