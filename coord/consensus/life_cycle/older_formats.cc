#include "coord/consensus/life_cycle/older_formats.h"

#include <cstddef>
#include <cstdint>
#include <string>

#include "absl/strings/match.h"
#include "absl/strings/string_view.h"
#include "coord/base/lineage.h"
#include "coord/consensus/membership/limits.h"

namespace quorate::consensus {

MemberId FirstIdOf(const HardState& state) {
  return state.first_id.IsNone() ? FirstIdByDigits(state.member)
                                 : state.first_id;
}

bool IsKnownAs(const HardState& state, MemberId id) {
  if (state.first_id.IsNone()) return IsSameLineage(id, state.member);
  return id == state.member || id == state.first_id;
}

StopCause CauseOfStoredText(absl::string_view refusal) {
  return absl::StartsWith(refusal,
                          "this member gave way to the older ensemble ")
             ? StopCause::kGaveWay
             : StopCause::kLostWrites;
}

// Release 0.3.0 combined the hash with max_znode_bytes by exclusive or.
bool MatchesStoredHash(Manifest manifest, uint64_t hash) {
  const uint32_t znode_bytes = manifest.limits.max_znode_bytes;
  for (const bool require_tls : {false, true}) {
    for (const bool from_copies : {false, true}) {
      manifest.limits.require_tls = require_tls;
      manifest.from_copies = from_copies;
      manifest.limits.max_znode_bytes = znode_bytes;
      if (manifest.Hash() == hash) return true;
      manifest.limits.max_znode_bytes = kDefaultZnodeBytes;
      if ((manifest.Hash() ^ hash ^ kDefaultZnodeBytes) <= kMaxZnodeBytes) {
        return true;
      }
    }
  }
  return false;
}

}  // namespace quorate::consensus
