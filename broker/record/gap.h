// A gap in a producer's sequence, and how its producer vouches for it.
//
// What is missing before a batch may still come; so a leader refuses the batch
// until then. But a producer never sends again what it has given up. It marks
// the next batch instead: nothing that is wanted will come before this one. The
// leader takes it, and from then on no late packet of what was given up.
//
// The mark stands in the field of the leader epoch, which a leader writes over
// and the checksum leaves out. So it is the same batch with and without, also
// for a leader that has it already.

#ifndef QUORATE_BROKER_RECORD_GAP_H_
#define QUORATE_BROKER_RECORD_GAP_H_

#include <cstdint>
#include <string>

#include "broker/record/record_batch.h"

namespace quorate::broker {

inline constexpr int32_t kMayFollowGap = 1;

// REQUIRES: a batch as its producer has encoded it.
inline void LetFollowGap(std::string* batch) {
  StampBatch(batch, /*base_offset=*/0, kMayFollowGap);
}
// Of a batch that comes from its producer, not out of a log.
inline bool MayFollowGap(const BatchHeader& header) {
  return header.leader_epoch == kMayFollowGap;
}

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_RECORD_GAP_H_
