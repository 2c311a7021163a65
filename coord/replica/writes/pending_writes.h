// PendingWrites: the writes of this member's own clients that are on their way
// to the leader and have not come out of the log.
//
// Each is kept until the log brings it back or the leader refuses it, and is
// sent again, in order: to every new leader, and to the same one when messages
// were lost. That is safe for all of them, as the leader
// recognises what it has taken already (proposer.h). Not thread-safe.

#ifndef QUORATE_COORD_REPLICA_WRITES_PENDING_WRITES_H_
#define QUORATE_COORD_REPLICA_WRITES_PENDING_WRITES_H_

#include <compare>
#include <cstddef>
#include <cstdint>
#include <list>
#include <string>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "coord/replica/client_message.h"
#include "coord/replica/peer_message.h"
#include "coord/tree/session_id.h"

namespace quorate::replica {

// How a write is recognised when it comes back.
struct WriteKey {
  tree::SessionId session;
  int64_t request_id = 0;
  // The password's hash, for a CreateSessionRequest; its other parts are 0.
  std::string password;

  auto operator<=>(const WriteKey&) const = default;
  template <typename H>
  friend H AbslHashValue(H state, const WriteKey& key) {
    return key.password.empty()
               ? H::combine(std::move(state), key.session.value, key.request_id)
               : H::combine(std::move(state), key.password);
  }
};
WriteKey KeyOf(const ForwardedRequest& request);
// Returns the key of the request that opens a session with `password`.
WriteKey KeyOfOpening(const std::string& password);

class PendingWrites {
 public:
  struct Write {
    ConnectionId connection;
    ForwardedRequest request;
    size_t bytes = 0;       // SizeOf(request)
    bool was_sent = false;  // at least once, so that it may be in the log
  };

  PendingWrites() = default;
  PendingWrites(const PendingWrites&) = delete;
  PendingWrites& operator=(const PendingWrites&) = delete;

  // False, and nothing happens, if one with this key is here already.
  bool Add(ConnectionId connection, ForwardedRequest request);

  const Write* Find(const WriteKey& key) const;  // nullptr: not here
  // Forgets it and returns whose it is; none: it was not here.
  ConnectionId Take(const WriteKey& key);

  bool HasUnsent() const { return !unsent_.empty(); }
  size_t num_unsent() const { return unsent_.size(); }
  // Sent, and neither back nor refused.
  size_t bytes_under_way() const { return bytes_under_way_; }
  // Roughly those that have come back within the last half second.
  size_t bytes_recently_done() const { return bytes_recently_done_; }
  // The next of those to be sent, in order of submission; it counts as sent.
  // nullptr: no more. Valid until the next call that is not const.
  Write* NextToSend(int64_t now_ms);

  // The leader or messages were lost: all are to be sent again.
  void SendAllAgain();
  // The leader could not take it: to be sent again with the next Tick().
  void Defer(const WriteKey& key);
  // The same for a write that was refused, which must be sent in a new round.
  void Retry(const WriteKey& key, uint64_t round);
  // Those deferred, and those sent before `now_ms` - `resend_ms`, are to be
  // sent again.
  void Tick(int64_t now_ms, int64_t resend_ms);

  // By key.
  std::vector<WriteKey> Keys() const;
  size_t size() const { return by_key_.size(); }

 private:
  struct Entry;
  using List = std::list<Entry>;
  struct Entry {
    Write write;
    uint64_t number = 0;   // by order of submission
    int64_t sent_ms = 0;   // last time
    List* list = nullptr;  // that it is in
  };

  void Move(List::iterator entry, List& to);
  // Those of `list` are to be sent, each in its order.
  void SendAgain(List& list);

  uint64_t next_number_ = 1;
  List unsent_;     // by number
  List under_way_;  // by sent_ms
  List deferred_;
  size_t bytes_under_way_ = 0;
  size_t bytes_recently_done_ = 0;
  int64_t ticked_ms_ = 0;
  absl::flat_hash_map<WriteKey, List::iterator> by_key_;
};

}  // namespace quorate::replica

#endif  // QUORATE_COORD_REPLICA_WRITES_PENDING_WRITES_H_
