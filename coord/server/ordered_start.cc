#include "coord/server/ordered_start.h"

#include <cstdint>

namespace quorate::server {

bool OrderedStart::MayBeWaiting(const Survey& survey, int64_t now_ms) {
  // Members that lack a quorum for a shorter time may only be electing a
  // leader.
  constexpr int64_t kElectionsWithoutQuorum = 8;
  // A quorum that ends later has met a failure, and is not being started.
  has_seen_quorum_ |= survey.has_quorum;
  if (has_seen_quorum_ || survey.was_denied ||
      (survey.has_member && survey.all_listed_answer)) {
    since_ms_ = now_ms;
    return false;
  }
  return now_ms - since_ms_ >= (survey.has_member
                                    ? kElectionsWithoutQuorum * election_ms_
                                    : listen_ms_);
}

}  // namespace quorate::server
