// MemberView: what the classes that serve clients may know of their member.

#ifndef QUORATE_COORD_REPLICA_CLIENTS_MEMBER_VIEW_H_
#define QUORATE_COORD_REPLICA_CLIENTS_MEMBER_VIEW_H_

#include <cstdint>

#include "absl/status/status.h"
#include "coord/consensus/state/core_state.h"
#include "coord/replica/writes/proposer.h"
#include "coord/tree/state_machine.h"

namespace quorate::replica {

// After this many heartbeats without contact, the leader may not hear a member.
inline constexpr int64_t kSilentHeartbeats = 3;

class MemberView {
 public:
  virtual ~MemberView() = default;

  virtual int64_t now_ms() const = 0;
  virtual const consensus::CoreState& core() const = 0;
  // A snapshot replaces the state, so do not keep the reference.
  virtual const tree::StateMachine& state() const = 0;
  // Null unless this member leads.
  virtual Proposer* proposer() = 0;
  // OK while the member runs.
  virtual const absl::Status& stop_reason() const = 0;
  virtual bool disk_full() const = 0;

  // Whether a snapshot is about to replace the state.
  virtual bool IsInstalling() const = 0;
  // Returns NotServing if the member is impaired and its clients must move.
  virtual absl::Status CheckImpairment() const = 0;
  // Whether it has lost its quorum, and serves reads nevertheless.
  virtual bool IsReadOnly() const = 0;

  // Whether writes can go to the leader: it is known, and this member has
  // applied its NEWLEADER, and so everything that earlier leaders have left.
  virtual bool CanSend() const = 0;
  // Whether the leader, perhaps this member, can be asked about sessions.
  virtual bool CanAsk() const = 0;
  // For how long no leader has heard this member, as far as it knows.
  virtual int64_t LeaderlessMs() const = 0;
  // For how long it has known its newest leader.
  virtual int64_t LeaderKnownMs() const = 0;
};

}  // namespace quorate::replica

#endif  // QUORATE_COORD_REPLICA_CLIENTS_MEMBER_VIEW_H_
