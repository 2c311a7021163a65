// ClientReads: executes the requests that look at the applied state, which are
// reads and changes to watches. RequestQueues decides when. Not thread-safe.

#ifndef QUORATE_COORD_REPLICA_CLIENTS_CLIENT_READS_H_
#define QUORATE_COORD_REPLICA_CLIENTS_CLIENT_READS_H_

#include <cstddef>

#include "coord/replica/client_message.h"
#include "coord/replica/clients/member_view.h"
#include "coord/replica/reads/answer_cache.h"
#include "coord/replica/replica.h"
#include "coord/replica/sessions/connections.h"
#include "coord/replica/watches/watch_dispatcher.h"

namespace quorate::replica {

class ClientReads {
 public:
  // The references must outlive this.
  ClientReads(const MemberView& member, WatchDispatcher& watch_dispatcher,
              Counters& counters)
      : member_(member),
        watch_dispatcher_(watch_dispatcher),
        counters_(counters) {}

  // Returns about how many bytes the client would be sent for `request`.
  size_t ExpectedBytes(const Connection& connection,
                       const ClientRequest& request) const;

  Reply AnswerRead(Connection& connection, const ReadRequest& read);
  Reply AnswerAddWatch(Connection& connection, const AddWatch& add);
  Reply AnswerRemoveWatch(Connection& connection, const RemoveWatch& remove);
  Reply AnswerSetWatches(Connection& connection, const SetWatches& set);

  AnswerCache& cache() { return cache_; }

 private:
  const MemberView& member_;
  WatchDispatcher& watch_dispatcher_;
  Counters& counters_;
  AnswerCache cache_;
};

}  // namespace quorate::replica

#endif  // QUORATE_COORD_REPLICA_CLIENTS_CLIENT_READS_H_
