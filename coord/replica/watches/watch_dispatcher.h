// WatchDispatcher: the watches of this member's clients, and the events that
// they are sent.
//
// An event with very many watchers is sent over several turns (fan_out.h). A
// client still gets all of its events before any later reply.

#ifndef QUORATE_COORD_REPLICA_WATCHES_WATCH_DISPATCHER_H_
#define QUORATE_COORD_REPLICA_WATCHES_WATCH_DISPATCHER_H_

#include <cstddef>
#include <cstdint>

#include "absl/status/status.h"
#include "coord/base/zxid.h"
#include "coord/replica/client_message.h"
#include "coord/replica/options.h"
#include "coord/replica/outbox.h"
#include "coord/replica/sessions/connections.h"
#include "coord/replica/watches/fan_out.h"
#include "coord/replica/watches/watch_history.h"
#include "coord/tree/event.h"
#include "coord/tree/session_id.h"
#include "coord/tree/state_machine.h"
#include "coord/tree/watches.h"

namespace quorate::replica {

class WatchDispatcher {
 public:
  // The references must outlive the dispatcher.
  WatchDispatcher(const Options& options, Connections& connections,
                  Outbox& outbox, consensus::Zxid applied);

  tree::Watches& watches() { return watches_; }
  const tree::Watches& watches() const { return watches_; }
  // Returns an error if this member may hold no further watch of the session.
  absl::Status CheckCapacity(tree::SessionId session) const;
  // Returns BadRequest if the session's own watches have reached its limit.
  absl::Status CheckShare(tree::SessionId session,
                          bool is_restored = false) const;
  // Sets a watch. For one that is resumed, first sends the events that it has
  // missed, or a gap if they are not known.
  void Add(const Connection& connection, const AddWatch& add,
           consensus::Zxid applied);
  // Fires the watches whose znodes have changed, and sets the others.
  void Restore(const Connection& connection, const SetWatches& set,
               const tree::StateMachine& state);
  void RemoveSession(tree::SessionId session);
  // The work of all Add() and Restore() calls, as ConnectionPolicy counts it.
  uint64_t work() const;

  // Notifies the watchers of one txn's events.
  void Notify(const tree::TreeEvents& events);
  // Sends `message` after the events that the connection has not been sent yet.
  void Send(ConnectionId id, ServerMessage&& message);
  // A snapshot has replaced the state, so events may have been missed.
  void ForgetHistory(consensus::Zxid applied) { history_.Reset(applied); }
  void NotifyGaps(consensus::Zxid applied);

  // Whether EndTurn() has events to send or watches to free.
  bool HasWork() const { return !fan_out_.IsEmpty() || watches_.HasRemoved(); }
  // Makes room for another txn's events. Returns false if this turn has sent
  // its share already.
  bool MakeRoom();
  void EndTurn();

 private:
  void NotifyWatcher(tree::SessionId session, const tree::WatchFiring& firing);
  // Both take from `fan_out_`: its next part, or all of one session.
  void NotifySome();
  void NotifyRest(tree::SessionId session);

  const Options& options_;
  Connections& connections_;
  Outbox& outbox_;
  tree::Watches watches_;
  FanOut fan_out_;
  size_t notified_in_turn_ = 0;
  WatchHistory history_;
  uint64_t restored_ = 0;  // watches
};

}  // namespace quorate::replica

#endif  // QUORATE_COORD_REPLICA_WATCHES_WATCH_DISPATCHER_H_
