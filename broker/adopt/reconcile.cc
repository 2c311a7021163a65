#include "broker/adopt/reconcile.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "broker/adopt/inventory.h"
#include "broker/controller/placement.h"
#include "broker/image/cluster_image.h"
#include "broker/image/rules.h"
#include "broker/log/log_list.h"

namespace quorate::broker {
namespace {

// A damaged log that is repaired later may hold epochs that nobody has seen.
constexpr int32_t kEpochMargin = 1 << 16;

// The logs of one partition, by broker.
using Copies = std::map<BrokerId, const LogSummary*>;
using TopicCopies = std::map<int32_t, Copies>;

// -1: the log does not say.
int32_t EpochAt(const LogSummary& log, int64_t offset) {
  const auto above = log.epochs.upper_bound(offset);
  return above == log.epochs.begin() ? -1 : std::prev(above)->second;
}

// Whether `log` holds everything below the high watermark of `other`.
bool Covers(const LogSummary& log, const LogSummary& other) {
  const int64_t end = other.high_watermark;
  if (log.high_watermark >= end) return true;
  const int32_t epoch = EpochAt(other, end - 1);
  return log.end_offset >= end && (epoch < 0 || epoch == EpochAt(log, end - 1));
}

// The newest last epoch wins, then the longest log. That alone is not enough:
// a leader can commit older records without writing any in its own epoch, while
// a deposed one keeps a tail of a newer epoch that was never committed.
std::vector<BrokerId> MostComplete(Copies whole) {
  std::erase_if(whole, [](const auto& copy) { return !copy.second->is_whole; });
  const LogSummary* committed = nullptr;
  for (const auto& [id, log] : whole) {
    if (committed == nullptr ||
        log->high_watermark > committed->high_watermark) {
      committed = log;
    }
  }
  std::vector<BrokerId> best;
  std::pair<int32_t, int64_t> best_rank = {-1, -1};
  for (const auto& [id, log] : whole) {
    if (!Covers(*log, *committed)) continue;
    const std::pair rank(EpochAt(*log, log->end_offset), log->end_offset);
    if (rank > best_rank) best.clear();
    if (rank >= best_rank) best.push_back(id);
    best_rank = std::max(best_rank, rank);
  }
  return best;
}

// The stored replicas, unless another broker has a copy: that would be deleted.
std::vector<BrokerId> ChooseReplicas(const PartitionState& stored,
                                     const Copies& copies, size_t factor) {
  if (std::ranges::all_of(copies, [&](const auto& copy) {
        return stored.IsReplica(copy.first);
      })) {
    return stored.replicas;
  }
  // The best come first, because any beyond `factor` are dropped later.
  std::vector<BrokerId> replicas = MostComplete(copies);
  for (const auto& [id, log] : copies) {
    if (std::ranges::count(replicas, id) == 0) replicas.push_back(id);
  }
  for (const BrokerId id : stored.replicas) {
    if (replicas.size() < factor && !copies.contains(id))
      replicas.push_back(id);
  }
  return replicas;
}

void ReconcilePartition(const std::string& name, int32_t number,
                        const Copies& copies, const Inventories& inventories,
                        ReconciledTopic& result) {
  PartitionState& state = result.topic.partitions[static_cast<size_t>(number)];
  state = {.replicas = ChooseReplicas(
               state, copies,
               static_cast<size_t>(result.topic.config.replication_factor)),
           .leader_epoch = state.leader_epoch,
           .version = state.version};
  std::vector<BrokerId> unusable;
  for (const BrokerId id : state.replicas) {
    const auto copy = copies.find(id);
    if (copy == copies.end()) {
      if (!inventories.contains(id)) unusable.push_back(id);
      continue;
    }
    const LogSummary& log = *copy->second;
    state.leader_epoch =
        std::max(state.leader_epoch, EpochAt(log, log.end_offset));
    if (log.is_whole) continue;
    unusable.push_back(id);
    result.warnings.push_back(
        absl::StrCat(LogName(name, number), " is damaged on broker ", id,
                     "; records that only this replica had are lost"));
  }
  state.leader_epoch += kEpochMargin;
  std::vector<BrokerId> isr = MostComplete(copies);
  if (isr.empty()) {
    isr = unusable.empty() ? state.replicas : unusable;
    result.warnings.push_back(absl::StrCat(
        LogName(name, number), " has no usable log on these brokers; ",
        unusable.empty() ? "it starts empty" : "it will have no leader"));
  }
  for (const BrokerId id : state.replicas) {
    if (std::ranges::count(isr, id) == 0) continue;
    const auto inventory = inventories.find(id);
    state.isr.push_back(id);
    state.isr_directories.push_back(inventory == inventories.end()
                                        ? "lost"
                                        : inventory->second.directory_id);
  }
}

// A topic of which only logs are known.
TopicState Rebuild(uint64_t topic_id, const TopicCopies& partitions,
                   const Inventories& inventories) {
  size_t factor = 1;
  for (const auto& [number, copies] : partitions) {
    factor = std::max(factor, copies.size());
  }
  TopicState topic = {
      .topic_id = topic_id,
      .config = WithDefaults(
          {.replication_factor = static_cast<int32_t>(factor)}, factor)};
  PartitionState state;
  for (const auto& [id, inventory] : inventories) {
    if (state.replicas.size() < factor) state.replicas.push_back(id);
  }
  for (int32_t i = 0; i <= partitions.rbegin()->first; ++i) {
    topic.partitions.push_back(state);
    // Spreads the preferred leaders.
    std::rotate(state.replicas.begin(), state.replicas.begin() + 1,
                state.replicas.end());
  }
  return topic;
}

}  // namespace

std::map<std::string, ReconciledTopic> Reconcile(
    const std::map<std::string, TopicState>& stored,
    const Inventories& inventories) {
  // By topic name and id. A recreated topic has a higher id.
  std::map<std::string, std::map<uint64_t, TopicCopies>> found;
  for (const auto& [id, inventory] : inventories) {
    for (const auto& [name, log] : inventory.logs) {
      const auto of = ParseLogName(name);
      if (log.topic_id != 0 && of && of->second < kMaxPartitionsOfTopic &&
          CheckTopicName(of->first).ok()) {
        found[of->first][log.topic_id][of->second][id] = &log;
      }
    }
  }
  std::map<std::string, ReconciledTopic> results;
  for (const auto& [name, topic] : stored) results[name].topic = topic;
  for (const auto& [name, by_id] : found) {
    const auto& [topic_id, partitions] = *by_id.rbegin();
    ReconciledTopic& result = results[name];
    if (topic_id <= result.topic.topic_id) continue;
    result = {.topic = Rebuild(topic_id, partitions, inventories),
              .is_new = true,
              .warnings = {absl::StrCat(
                  "topic ", name,
                  " is newer than the ensemble's data; it was rebuilt from its "
                  "logs, with default settings and no retention limit")}};
  }
  for (auto& [name, result] : results) {
    TopicCopies& copies = found[name][result.topic.topic_id];
    for (int32_t i = 0; std::cmp_less(i, result.topic.partitions.size()); ++i) {
      ReconcilePartition(name, i, copies[i], inventories, result);
    }
  }
  return results;
}

}  // namespace quorate::broker
