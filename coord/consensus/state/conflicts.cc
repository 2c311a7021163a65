#include "coord/consensus/state/conflicts.h"

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <utility>

namespace quorate::consensus {
namespace {

// Strangers choose their addresses, so no table may grow with them.
constexpr size_t kMaxAddresses = 64;
// Long enough for a metrics scrape to see a single sighting.
constexpr int64_t kConflictShownMs = 60'000;

}  // namespace

bool Conflicts::RecordClaim(const Envelope& envelope, const Standing& standing,
                            int64_t now_ms, int64_t max_age_ms) {
  std::erase_if(claims_, [&](const auto& entry) {
    return now_ms - entry.second.heard_ms > max_age_ms;
  });
  if (claims_.size() == kMaxAddresses) claims_.clear();
  const Claim claim = {
      envelope.ensemble, {standing.quorum_epoch, standing.quorum_ms}, now_ms};
  Claim& first =
      claims_.try_emplace(envelope.from_address, claim).first->second;
  if (first.ensemble != claim.ensemble) first = claim;
  return claim.heartbeat > first.heartbeat;
}

void Conflicts::Distrust(const Envelope& envelope, Epoch epoch) {
  distrusted_ = {envelope.from, epoch, envelope.stamp};
}

bool Conflicts::Distrusts(const Envelope& envelope, Epoch epoch) const {
  return distrusted_ == Leadership{envelope.from, epoch, envelope.stamp};
}

void Conflicts::MarkUnrelated(const std::string& address) {
  if (unrelated_addresses_.size() < kMaxAddresses)
    unrelated_addresses_.insert(address);
}

bool Conflicts::IsUnrelated(const std::string& address) const {
  return unrelated_addresses_.contains(address);
}

void Conflicts::RecordSighting(Conflict conflict, std::string what,
                               int64_t now_ms) {
  sightings_[conflict] = {std::move(what), now_ms};
}

std::string Conflicts::RecentSighting(Conflict conflict, int64_t now_ms) const {
  const auto seen = sightings_.find(conflict);
  const bool is_recent = seen != sightings_.end() &&
                         now_ms - seen->second.at_ms <= kConflictShownMs;
  return is_recent ? seen->second.what : "";
}

}  // namespace quorate::consensus
