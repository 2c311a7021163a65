// Queries: the answer to a client's read from the applied state, and the watch
// that it leaves.

#ifndef QUORATE_COORD_REPLICA_READS_QUERIES_H_
#define QUORATE_COORD_REPLICA_READS_QUERIES_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/types/span.h"
#include "coord/replica/client_message.h"
#include "coord/replica/reads/answer_cache.h"
#include "coord/tree/acl.h"
#include "coord/tree/session_id.h"
#include "coord/tree/state_machine.h"
#include "coord/tree/watches.h"

namespace quorate::replica {

struct Answer {
  absl::Status status;
  Result result;
  // To be left for the session, as tree/reads.h says when.
  struct Watch {
    std::string path;
    tree::WatchKind kind;
  };
  std::optional<Watch> watch;
  std::shared_ptr<const SharedAnswer> shared = nullptr;  // see Reply
};

// Returns how many names a member can list without missing its heartbeats for
// an election timeout. A sole voter cannot be deposed, and may take longer.
size_t MaxListedNames(int64_t election_ms, bool is_sole_voter);

// For a requester with `identities`, whose session (none: without) owns what
// GetEphemerals names. A list that costs more than `max_names` short names is
// refused with BadRequest.
Answer AnswerQuery(const tree::StateMachine& state,
                   absl::Span<const tree::Identity> identities,
                   tree::SessionId session, const Query& query,
                   size_t max_names, AnswerCache& cache);

// Returns about how large that answer would be, without making it.
size_t ExpectedAnswerBytes(const tree::StateMachine& state,
                           tree::SessionId session, const Query& query);

// Local ones are not, but for Sync.
bool IsLinearizable(const ReadRequest& read);
// Whether the query asks for a watch, or for what only a session has.
bool NeedsSession(const Query& query);
bool WantsWatch(const Query& query);

}  // namespace quorate::replica

#endif  // QUORATE_COORD_REPLICA_READS_QUERIES_H_
