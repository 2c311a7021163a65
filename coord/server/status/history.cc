#include "coord/server/status/history.h"

#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "coord/runtime/utf8.h"

namespace quorate::server {
namespace {

using consensus::EventKind;

constexpr size_t kMaxEntries = 50;
constexpr size_t kMaxReasonBytes = 300;

std::string Refusal(const consensus::Event& event) {
  return absl::StrCat(" by rule ", static_cast<int>(event.rule), " (",
                      RuleName(event.rule), ")",
                      event.reason.empty() ? "" : ": ",
                      CleanUtf8(event.reason, kMaxReasonBytes));
}

// Returns a kind and a text, which is empty for an event that is not shown.
std::pair<const char*, std::string> InWords(const consensus::Event& event) {
  const std::string peer = absl::StrCat("member ", event.peer.value);
  switch (event.kind) {
    case EventKind::kBecameLeader:
      return {"election",
              absl::StrCat("This member leads in epoch ", event.number)};
    case EventKind::kBecameFollower:
      if (event.peer.IsNone()) return {"election", "No leader is known"};
      return {"election",
              absl::StrCat("Following ", peer, " in epoch ", event.number)};
    case EventKind::kTransfer:
      return {"election", "Handing leadership over to " + peer};
    case EventKind::kConfiguration:
      return {"change", "Configuration " + event.configuration->Describe()};
    case EventKind::kConfigurationTakenBack:
      return {"change",
              absl::StrCat("Rolled back to configuration v", event.number)};
    case EventKind::kChangeRefused:
      return {"refusal", "Refused a membership change" + Refusal(event)};
    case EventKind::kRefused:
      if (event.reason.empty()) return {};
      return {"refusal", "Refused " + peer + Refusal(event)};
    case EventKind::kRefusedByPeer:
      return {"refusal", "Was refused at " + peer + Refusal(event)};
    default:
      return {};
  }
}

}  // namespace

void History::Add(const std::vector<consensus::Event>& events) {
  for (const consensus::Event& event : events) {
    auto [kind, text] = InWords(event);
    if (text.empty()) continue;
    if (!entries_.empty() && entries_.front().text == text) {
      ++entries_.front().count;
    } else {
      entries_.push_front({kind, std::move(text)});
    }
    entries_.front().time_ms = absl::ToUnixMillis(absl::Now());
    if (entries_.size() > kMaxEntries) entries_.pop_back();
  }
}

Json History::ToJson() const {
  Json all = Json::array();
  for (const Entry& entry : entries_) {
    all.push_back({{"time_ms", entry.time_ms},
                   {"kind", entry.kind},
                   {"text", entry.text},
                   {"count", entry.count}});
  }
  return all;
}

}  // namespace quorate::server
