// Reads and writes the facts that release 0.3.0 hid in other fields. An
// ensemble needs this only until its configuration has kLifeCycleFormat.

#ifndef QUORATE_COORD_CONSENSUS_LIFE_CYCLE_OLDER_FORMATS_H_
#define QUORATE_COORD_CONSENSUS_LIFE_CYCLE_OLDER_FORMATS_H_

#include <cstdint>
#include <string>

#include "absl/strings/string_view.h"
#include "coord/base/ids.h"
#include "coord/consensus/log/durable_state.h"
#include "coord/consensus/state/options.h"

namespace quorate::consensus {

// Returns the stored first id, or else the one in the digits of the id.
MemberId FirstIdOf(const HardState& state);
// Whether flags or a certificate that name `id` belong to this member.
bool IsKnownAs(const HardState& state, MemberId id);

// Returns the cause of a stop of which only the text was stored.
StopCause CauseOfStoredText(absl::string_view refusal);

// Whether `manifest` differs from the one with the stored `hash` only in the
// flags that may change after the founding.
bool MatchesStoredHash(Manifest manifest, uint64_t hash);

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_LIFE_CYCLE_OLDER_FORMATS_H_
