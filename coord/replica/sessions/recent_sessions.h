// RecentSessions: the sessions that were opened recently, by password hash.
//
// A client whose connection breaks before it is welcome comes again with the
// same password and no session. It is given the session that it has opened
// already, at whichever member, instead of another one. Not thread-safe.

#ifndef QUORATE_COORD_REPLICA_SESSIONS_RECENT_SESSIONS_H_
#define QUORATE_COORD_REPLICA_SESSIONS_RECENT_SESSIONS_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

#include "absl/container/flat_hash_map.h"
#include "coord/tree/session_id.h"

namespace quorate::replica {

class RecentSessions {
 public:
  // The oldest are forgotten beyond so many.
  explicit RecentSessions(size_t max_size) : max_size_(max_size) {}

  // `session` was opened with `password`, and is the newest; one that was
  // opened with the same is forgotten.
  void Add(const std::string& password, tree::SessionId session);
  // None: not known. The session may have ended since.
  tree::SessionId Find(const std::string& password) const;

  size_t size() const { return by_password_.size(); }

 private:
  struct Opened {
    tree::SessionId session;
    uint64_t number = 0;  // its place in by_age_
  };

  const size_t max_size_;
  uint64_t last_number_ = 0;
  absl::flat_hash_map<std::string, Opened> by_password_;
  std::map<uint64_t, std::string> by_age_;  // passwords, the oldest first
};

}  // namespace quorate::replica

#endif  // QUORATE_COORD_REPLICA_SESSIONS_RECENT_SESSIONS_H_
