// OrderedStart: decides whether a machine that has yet to vote says `imok`.
//
// An ordered start waits for `imok` before it starts the next machine, which
// may be the one that completes the quorum. A rolling replacement waits for it
// before it wipes the next machine. So the answer is `imok` only if a listed
// machine may be waiting to be started.
//
// It is pure, so the simulators use it too. Not thread-safe.

#ifndef QUORATE_COORD_SERVER_ORDERED_START_H_
#define QUORATE_COORD_SERVER_ORDERED_START_H_

#include <cstdint>

namespace quorate::server {

class OrderedStart {
 public:
  // What one round of questions to the other machines has found.
  struct Survey {
    bool has_quorum = false;
    bool was_denied = false;
    bool has_member = false;  // of any ensemble
    bool all_listed_answer = false;
  };

  // The first two arguments are those of consensus::Options.
  OrderedStart(int64_t election_ms, int64_t listen_ms, int64_t now_ms)
      : election_ms_(election_ms), listen_ms_(listen_ms), since_ms_(now_ms) {}

  // Takes the newest survey. Returns whether a machine may be waiting.
  bool MayBeWaiting(const Survey& survey, int64_t now_ms);

  bool has_seen_quorum() const { return has_seen_quorum_; }

 private:
  const int64_t election_ms_;
  const int64_t listen_ms_;
  int64_t since_ms_;  // Every survey since then fits an ordered start.
  bool has_seen_quorum_ = false;
};

}  // namespace quorate::server

#endif  // QUORATE_COORD_SERVER_ORDERED_START_H_
