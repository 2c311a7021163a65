// ClientPin: what a client remembers across its sessions (rule 22), so that it
// never follows another ensemble and never sees time run backwards.
//
// A member calls CheckPin() before it serves a client that shows its pin. The
// function is pure.

#ifndef QUORATE_COORD_CONSENSUS_MEMBERSHIP_CLIENT_PIN_H_
#define QUORATE_COORD_CONSENSUS_MEMBERSHIP_CLIENT_PIN_H_

#include <cstdint>
#include <optional>

#include "coord/base/ids.h"
#include "coord/base/zxid.h"
#include "coord/consensus/membership/rule.h"

namespace quorate::consensus {

struct ClientPin {
  EnsembleId ensemble;  // none: this client has met no ensemble yet
  Zxid highest_seen;    // no answer may be older; none: nothing seen yet

  bool operator==(const ClientPin&) const = default;
};

// What a refusal suggests to wait before the same member is tried again.
inline constexpr int64_t kBehindMarkRetryMs = 100;

// Nothing if a member of `ensemble` that has applied everything up to `applied`
// may serve the client. Else a refusal by rule 22: the ensemble is another one
// or none (waiting does not help), or the member is behind the mark (it may
// catch up, and another member may serve at once). `parent`: the ensemble that
// the member's own was rescued or restored from, or none; clients of it are
// told how to follow.
std::optional<Refusal> CheckPin(const ClientPin& pin, EnsembleId ensemble,
                                Zxid applied, EnsembleId parent = {});

}  // namespace quorate::consensus

#endif  // QUORATE_COORD_CONSENSUS_MEMBERSHIP_CLIENT_PIN_H_
