// OldLogSender: sends a follower the records that the leader has only on its
// disk, until the log in memory takes over. The driver reads them.

#ifndef QUORATE_COORD_CONSENSUS_LEADER_OLD_LOG_SENDER_H_
#define QUORATE_COORD_CONSENSUS_LEADER_OLD_LOG_SENDER_H_

#include <vector>

#include "coord/base/zxid.h"
#include "coord/consensus/log/record.h"
#include "coord/consensus/state/core_state.h"
#include "coord/consensus/state/leader/progress.h"
#include "coord/consensus/state/message.h"
#include "coord/consensus/state/output.h"
#include "coord/consensus/state/roles.h"

namespace quorate::consensus {

class OldLogSender {
 public:
  OldLogSender(CoreState& state, Leader& leader)
      : state_(state), leader_(leader) {}

  // For a follower whose `history` shares no record with the log in memory.
  // Falls back to a snapshot, now or when a read fails.
  void Start(Progress& peer, const HistoryReply& history);
  // Asks for the next batch, if the follower can take one.
  void Continue(Progress& peer);
  void OnRead(const LogRead& read, std::vector<Record> records);

 private:
  CoreState& state_;
  Leader& leader_;
};

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_LEADER_OLD_LOG_SENDER_H_
