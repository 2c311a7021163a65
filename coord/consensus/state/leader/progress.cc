#include "coord/consensus/state/leader/progress.h"

#include <algorithm>
#include <cstdint>
#include <limits>
#include <string>
#include <utility>

#include "coord/base/ids.h"
#include "coord/base/unknown_lag.h"
#include "coord/base/zxid.h"
#include "coord/consensus/guard.h"
#include "coord/consensus/log/log_view.h"
#include "coord/consensus/membership/admission.h"
#include "coord/consensus/membership/limits.h"

namespace quorate::consensus {
namespace {

// The nearest point at or after `zxid` that the log still knows.
Zxid Held(const LogView& log, Zxid zxid) {
  return log.Contains(zxid) ? zxid : log.base();
}

}  // namespace

Progress::Progress(const MemberKey& member, std::string peer_address,
                   int64_t now_ms)
    : key(member), address(std::move(peer_address)), heard_since_ms(now_ms) {}

void Progress::Heard(int64_t now_ms, const Limits& limits) {
  const bool gap = !last_heard_ms.has_value() ||
                   now_ms - *last_heard_ms > MaxSilenceMs(limits);
  if (gap) {
    heard_since_ms = now_ms;
    proven_since_ms.reset();  // even if no tick fell into the gap
  }
  last_heard_ms = now_ms;
}

bool Progress::IsLinkStuck() const {
  return losses.IsStuck(received) && On(Guard::kStuckLinks);
}

bool Progress::HasBacklog(const LogView& log, uint64_t bytes) const {
  return IsSentRecords() && received < sent &&
         (!log.Contains(received) || InflightBytes(log) >= bytes);
}

uint64_t Progress::InflightBytes(const LogView& log) const {
  const Zxid from = Held(log, std::min(sent, std::max(match, received)));
  return log.BytesAfter(from) - log.BytesAfter(Held(log, sent));
}

uint64_t Progress::UnsyncedBytes(const LogView& log) const {
  // One that has acknowledged nothing yet has at most the log to write.
  if (!match.IsNone() && !log.Contains(match)) {
    return std::numeric_limits<uint64_t>::max();
  }
  const Zxid from = Held(log, std::min(sent, match));
  return log.BytesAfter(from) - log.BytesAfter(Held(log, sent));
}

MemberFacts Progress::Facts(const LogView& log) const {
  MemberFacts facts;
  facts.key = key;
  facts.last_heard_ms = last_heard_ms;
  facts.heard_since_ms = heard_since_ms;
  facts.proven_since_ms = proven_since_ms;
  facts.voter_since_ms = voter_since_ms;
  // A member behind our base lacks at least all that we hold.
  const bool unknown = !log.Contains(match);
  const Zxid from = Held(log, match);
  facts.lag_records =
      log.RecordsAfter(from) + (unknown ? kUnknownLagRecords : 0);
  facts.lag_bytes = log.BytesAfter(from) + (unknown ? kUnknownLagBytes : 0);
  if (const std::optional<Zxid> due = link.due(); due.has_value() && !unknown) {
    const Zxid expected = Held(log, std::max(match, *due));
    facts.inflight_records = log.RecordsAfter(expected);
    facts.inflight_bytes = log.BytesAfter(expected);
  }
  facts.fsync_ms = fsync_ms;
  facts.disk_hung = disk_hung;
  facts.awaits_records = (match.IsNone() || losses.IsUnrepaired(received)) &&
                         On(Guard::kStuckLinks);
  facts.link_stuck = IsLinkStuck();
  facts.max_tree_bytes = max_tree_bytes;
  facts.is_observer = profile.has_value() && profile->is_observer;
  return facts;
}

void Progress::ObserveFitness(const LogView& log, const Limits& limits,
                              int64_t now_ms) {
  link.Tick(log.last(), now_ms);
  Limits over_distance = limits;
  over_distance.contact_ms = MaxSilenceMs(limits);
  if (CheckProven(Facts(log), over_distance, now_ms).has_value()) {
    proven_since_ms.reset();
  } else if (!proven_since_ms.has_value()) {
    proven_since_ms = now_ms;
  }
}

}  // namespace quorate::consensus
