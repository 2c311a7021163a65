// Seniority: which of two ensembles gives way at an address (rule 3).
//
// Founders that were wiped, and cut off from the other members, found a second
// ensemble. Its members stop when the first one reaches them. The id of a
// founded ensemble holds the time of its founding, so every member knows the
// age of its own ensemble, and every message shows that of the sender's.
//
// A rescued or restored ensemble has a purely random id, as has one that was
// founded before release 0.3.0. Those count as older, and never give way.

#ifndef QUORATE_COORD_CONSENSUS_MEMBERSHIP_SENIORITY_H_
#define QUORATE_COORD_CONSENSUS_MEMBERSHIP_SENIORITY_H_

#include <cstdint>
#include <optional>
#include <string>

#include "coord/base/ids.h"
#include "coord/consensus/core.h"
#include "coord/consensus/membership/rule.h"
#include "coord/consensus/message.h"

namespace quorate::consensus {

// Returns the id for an ensemble that is founded `wall_ms` after 1970.
EnsembleId FoundingId(uint64_t random_bits, int64_t wall_ms);

// Returns why the member must stop for good, if `envelope` shows that an older
// ensemble lists the member's address as that of one of its own members.
std::optional<Refusal> CheckSeniority(const Core& core,
                                      const Envelope& envelope);

// Whether `reason` is that of a refusal from CheckSeniority().
bool IsGivingWay(const std::string& reason);

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_MEMBERSHIP_SENIORITY_H_
