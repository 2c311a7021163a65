#include "coord/consensus/membership/seniority.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <variant>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "coord/base/unsafe_ensemble.h"
#include "coord/consensus/guard.h"
#include "coord/consensus/membership/lost_disk.h"

namespace quorate::consensus {
namespace {

// The low half of the id is this mark, followed by the time.
constexpr uint64_t kMark = 0x2d6e5b;
constexpr int kTimeBits = 42;
constexpr int64_t kLatestMs = (int64_t{1} << kTimeBits) - 1;

// The hard state stores only the reason, so it is recognised by these words.
constexpr char kGaveWay[] = "this member gave way to the older ensemble ";

// Returns -1 for an id without a time.
int64_t FoundedAtMs(EnsembleId id) {
  return id.low >> kTimeBits == kMark ? static_cast<int64_t>(id.low) & kLatestMs
                                      : -1;
}

// Only these go to an address because the sender's configuration lists it.
bool IsCallToMember(const Message& message) {
  return std::holds_alternative<PreVote>(message) ||
         std::holds_alternative<Vote>(message) ||
         std::holds_alternative<HistoryRequest>(message) ||
         std::holds_alternative<Heartbeat>(message);
}

}  // namespace

EnsembleId FoundingId(uint64_t random_bits, int64_t wall_ms) {
  const int64_t time_ms = std::clamp<int64_t>(wall_ms, 0, kLatestMs);
  return {random_bits, kMark << kTimeBits | static_cast<uint64_t>(time_ms)};
}

std::optional<Refusal> CheckSeniority(const Core& core,
                                      const Envelope& envelope) {
  const EnsembleId own = core.hard_state().ensemble;
  const EnsembleId other = envelope.ensemble;
  // An outdated name may lead here too, so the dialled address must match.
  if (!On(Guard::kGiveWay) || other.IsNone() || other == kUnsafeEnsemble ||
      FoundedAtMs(other) >= FoundedAtMs(own) ||
      !core.configuration().parent().IsNone() ||
      !IsCallToMember(envelope.message) ||
      WithoutAlias(envelope.to_address) != core.options().address) {
    return std::nullopt;
  }
  return Refusal{
      Rule::kUnanimousBootstrap,
      absl::StrCat(kGaveWay, ToString(other),
                   ", which lists this address for its member ",
                   ToString(envelope.to), "; the data of the second ensemble ",
                   ToString(own), " is kept but no longer served"),
      {},
      {}};
}

bool IsGivingWay(const std::string& reason) {
  return absl::StartsWith(reason, kGaveWay);
}

}  // namespace quorate::consensus
