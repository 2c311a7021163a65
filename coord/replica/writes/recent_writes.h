// RecentWrites: the writes without a session that a leader has seen of late, so
// that one which reaches it twice is taken once.
//
// Sessions number their writes; these have random numbers instead (and a new
// session its password). A leader remembers what it has decided on each for
// longer than its member asks again. One belongs to one epoch. Not thread-safe.

#ifndef QUORATE_COORD_REPLICA_WRITES_RECENT_WRITES_H_
#define QUORATE_COORD_REPLICA_WRITES_RECENT_WRITES_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <string>

#include "absl/container/flat_hash_map.h"
#include "absl/status/status.h"
#include "coord/replica/writes/pending_writes.h"
#include "coord/tree/session_id.h"

namespace quorate::replica {

class RecentWrites {
 public:
  struct Decision {
    absl::Status status;           // OK if the write was taken
    tree::SessionId session = {};  // the session that it has opened, if any
  };

  // Remembers for `keep_ms`; of more than `max_size` writes, takes none.
  RecentWrites(int64_t keep_ms, size_t max_size)
      : keep_ms_(keep_ms), max_size_(max_size) {}

  // Returns nullptr if the write is new.
  const Decision* Find(const WriteKey& key) const;
  // False: a new one cannot be remembered now, so it must not be decided on.
  bool HasRoom(int64_t now_ms);
  // REQUIRES: HasRoom(), and it is new.
  void Remember(const WriteKey& key, const Decision& decision, int64_t now_ms);
  // Frees the memory of the decisions that are older than `keep_ms`.
  void Forget(int64_t now_ms);

  size_t size() const { return decisions_.size(); }
  // Of these, the ones that were taken.
  size_t num_taken() const { return num_taken_; }

 private:
  static std::string Name(const WriteKey& key);

  struct Entry {
    int64_t at_ms;
    std::string name;
  };

  const int64_t keep_ms_;
  const size_t max_size_;
  size_t num_taken_ = 0;
  absl::flat_hash_map<std::string, Decision> decisions_;
  std::deque<Entry> by_age_;
};

}  // namespace quorate::replica

#endif  // QUORATE_COORD_REPLICA_WRITES_RECENT_WRITES_H_
