#include "tests/scenarios/harm.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"

namespace quorate::scenarios {

using simulation::Micros;

std::optional<Micros> FirstHarm(const ClientExperience& clients) {
  std::vector<Micros> times = clients.stale_reads;
  for (const SplitBrain& split : clients.splits) times.push_back(split.begin);
  for (const Outage& outage : clients.outages) times.push_back(outage.begin);
  for (const ClientWrite& write : clients.writes) {
    if (write.lost_at) times.push_back(*write.lost_at);
  }
  if (times.empty()) return std::nullopt;
  return std::ranges::min(times);
}

std::string DescribeHarm(const ClientExperience& clients) {
  std::vector<std::string> harms;
  if (!clients.splits.empty()) harms.emplace_back("two leaders both committed");
  std::vector<std::string> lost;
  for (const ClientWrite& write : clients.writes) {
    if (write.lost_at) lost.push_back(write.text);
  }
  if (lost.size() == 1) {
    harms.push_back("the acknowledged write \"" + lost[0] + "\" was lost");
  } else if (!lost.empty()) {
    harms.push_back(
        absl::StrCat(lost.size(), " acknowledged writes were lost"));
  }
  if (!clients.stale_reads.empty())
    harms.emplace_back("a read returned stale data");
  if (!clients.outages.empty()) {
    Micros total = 0;
    for (const Outage& outage : clients.outages)
      total += outage.end - outage.begin;
    harms.push_back(
        clients.outages.back().is_permanent
            ? "no write was possible even after all faults had ended"
            : absl::StrCat("no write was possible for ",
                           total / simulation::kSecond, " s",
                           clients.outages.size() > 1 ? " in total" : ""));
  }
  return harms.empty() ? "no harm" : absl::StrJoin(harms, "; ");
}

}  // namespace quorate::scenarios
