#include "tests/scenarios/player/harm.h"

#include <algorithm>
#include <cstddef>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"

namespace quorate::scenarios {

using simulation::Micros;

namespace {

std::string DescribeOutages(const std::vector<Outage>& outages) {
  if (outages.back().is_permanent) return "even after all faults had ended";
  const bool is_cut_short = outages.back().is_cut_short;
  const size_t count = outages.size() - (is_cut_short ? 1 : 0);
  if (count == 0) return "when the script ended";
  Micros total = 0;
  for (size_t i = 0; i < count; ++i) total += outages[i].end - outages[i].begin;
  return absl::StrCat(
      "for ",
      total < simulation::kSecond
          ? absl::StrCat(total / simulation::kMillisecond, " ms")
          : absl::StrCat(total / simulation::kSecond, " s"),
      count > 1 ? " in total" : "",
      is_cut_short ? ", and again when the script ended" : "");
}

}  // namespace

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
  if (!clients.outages.empty())
    harms.push_back("no write was possible " +
                    DescribeOutages(clients.outages));
  return harms.empty() ? "no harm" : absl::StrJoin(harms, "; ");
}

}  // namespace quorate::scenarios
